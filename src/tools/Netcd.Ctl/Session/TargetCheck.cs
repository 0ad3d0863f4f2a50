using Netcd.Base;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Commands.Nodes;
using Netcd.Ctl.Commands.Doctor;
using Netcd.Ctl.Nodes;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Live;
using Netcd.Offline.Reading;
using Netcd.Setup.Nodes;

namespace Netcd.Ctl.Session;

/// <summary>
/// Makes sure that a command reaches the cluster that was meant. It asks the endpoints only if the command line names
/// a cluster twice, or if a command that changes something has several endpoints.
/// </summary>
internal sealed class TargetCheck(Invocation invocation, EtcdClientOptions options)
{
    public const string Help = $"--{ExpectFlags.Cluster}=ID\tuse only the endpoints of the cluster with this ID";

    private readonly string _command = invocation.Command.Path.Split(' ', 2)[1];
    private readonly string _expected = ExpectFlags.Read(invocation, ExpectFlags.Cluster);

    /// <summary>The cluster that the command is for; empty if nothing has told.</summary>
    public string ClusterId { get; private set; } = "";

    public bool IsNeeded => _command != "recover" && (_expected != "" || NamedMember is not null || MayMix);

    private bool Changes => _command == "console"
        ? invocation.Bool(ClusterConsole.WriteFlag)
        : !CommandText.OnlyReads(_command);

    // defrag works on each endpoint, and reclaim and recover have rules of their own for several clusters.
    private bool MayMix => options.Endpoints.Count > 1 && Changes && _command is not ("defrag" or "reclaim");

    // The others send their change to any one endpoint, at once.
    private bool UsesAllEndpoints => !Changes || invocation.Flags.Find("promote") is { IsChanged: true }
        || _command is "defrag" or "reclaim" or "console" or "move-leader" or "member replace" or "lock" or "elect"
            or "lease keep-alive" or "edit" or "check perf" or "check datascale";

    private bool HasVariable => InheritedFlags.IsInherited(invocation, GlobalFlags.Endpoints);

    // A command that only reads may use the certificates of one member for the endpoint that is typed beside it.
    private NodeMember? NamedMember => NodeFlag.NamedMemberOf(invocation) is { } member
        && (invocation.Changed(GlobalFlags.Endpoints) || invocation.Changed(GlobalFlags.DiscoverySrv))
        && (Changes || HasVariable)
            ? member
            : null;

    private TypedCommand Typed => new(invocation.Line);

    /// <summary>Returns the endpoints to use, or ends the command.</summary>
    public async Task<IReadOnlyList<string>> RunAsync()
    {
        var timeout = invocation.Duration(GlobalFlags.CommandTimeout);
        var found = await EndpointClusters.AskAsync(
            options,
            timeout > TimeSpan.Zero && timeout < TimeSpan.FromMinutes(1) ? timeout : TimeSpan.FromMinutes(1),
            waitsForAll: _command is "member replace" or "defrag",
            invocation.Cancellation);
        var clusters = options.Endpoints.Where(found.ContainsKey).ToLookup(one => found[one]);
        if (_expected != "")
        {
            RequireExpected(clusters);
        }
        else if (NamedMember is { } member)
        {
            RequireClusterOf(member, clusters);
        }

        if (_expected == "" && MayMix && clusters.Count > 1)
        {
            throw Refusal("the endpoints belong to different clusters", clusters.Select(Choice));
        }

        ClusterId = _expected != "" ? _expected : clusters.Count == 1 ? clusters.First().Key : "";
        return ClusterId == "" ? options.Endpoints :
        [
            .. options.Endpoints.Where(one => found.TryGetValue(one, out var id) ? id == ClusterId : UsesAllEndpoints),
        ];
    }

    private static string Names(IEnumerable<string> endpoints) =>
        Phrases.List(endpoints.Select(EndpointText.WithoutCredentials));

    private static ExitException Refusal(string reason, IEnumerable<(string Text, string Command)> choices) => new(
        ExitCodes.Error,
        VisibleText.Of($"{reason}. Nothing was changed.")
        + string.Concat(
            choices.Select(static one => $"\n{VisibleText.Of(one.Text)}\n  {VisibleText.Of(one.Command)}")));

    private (string, string) Choice(IGrouping<string, string> cluster) =>
        ($"For cluster {cluster.Key}, at {Names(cluster)}:", $"{Typed.With(ExpectFlags.Cluster, cluster.Key)}");

    private void RequireExpected(ILookup<string, string> clusters)
    {
        var others = clusters.Where(one => one.Key != _expected)
            .Select(static one => $"{Names(one)} is of cluster {one.Key}").ToList();
        if (!clusters.Contains(_expected))
        {
            var reason = others.Count > 0
                ? string.Join(", and ", others)
                : $"{Names(options.Endpoints)} does not tell its cluster (etcdctl doctor says why)";
            throw new ExitException(
                ExitCodes.Error,
                VisibleText.Of(
                    $"this command is for cluster {_expected}, but {reason}. Nothing was changed. Give a member of "
                    + $"that cluster with --{GlobalFlags.Endpoints} or --{NodeFlag.Name}=FILE"));
        }

        others.ForEach(one => invocation.Console.WriteErrorLine(VisibleText.Of($"Warning: {one}, and is left out.")));
    }

    // Without the IDs of both sides, the ports decide.
    private void RequireClusterOf(NodeMember member, ILookup<string, string> clusters)
    {
        var own = StoredIdentity.Read(member.DataDirectory, member.WalDirectory)?.ClusterId;
        var foreign = own is not null && clusters.Count > 0
            ? clusters.Where(one => one.Key != own).SelectMany(static one => one).ToList()
            : [.. options.Endpoints.Where(one => !member.MayServe(one, onAnyHost: true))];
        if (foreign.Count == 0)
        {
            return;
        }

        string[] flags =
            [GlobalFlags.Endpoints, GlobalFlags.DiscoverySrv, GlobalFlags.CaCert, GlobalFlags.Cert, GlobalFlags.Key];
        var unset = string.Concat(flags.Where(flag => InheritedFlags.IsInherited(invocation, flag))
            .Select(static flag => $"-u {InheritedFlags.Variable(flag)} "));
        var alone = Typed.Without(GlobalFlags.Endpoints).Without(GlobalFlags.DiscoverySrv);
        throw Refusal(
            $"{(HasVariable ? InheritedFlags.Variable(GlobalFlags.Endpoints) : "the command")} names {Names(foreign)}, "
            + $"which is not in the cluster of {member.Source}",
            clusters.Where(one => one.Key != own).Select(Choice)
                .Prepend(($"For the cluster of {member.Source}:", unset is "" ? $"{alone}" : $"env {unset}{alone}")));
    }
}
