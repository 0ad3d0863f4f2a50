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

    public bool IsNeeded => _expected != "" || NamedMember is not null || MayMix;

    private bool Changes => _command == "console"
        ? invocation.Bool(ClusterConsole.WriteFlag)
        : !CommandText.OnlyReads(_command);

    // defrag works on each endpoint, and reclaim and recover have rules of their own for several clusters.
    private bool MayMix =>
        options.Endpoints.Count > 1 && Changes && _command is not ("defrag" or "reclaim" or "recover");

    // These tell how each endpoint is.
    private bool Reports => _command.Split(' ')[0] is "doctor" or "endpoint";

    // These compare the ID in every answer, and wait for members that do not run yet.
    private bool ComparesIds => _command is "member replace" || invocation.Flags.Find("promote") is { IsChanged: true };

    // These use their endpoints later too. The others send their change to any one endpoint, at once.
    private bool Lasts => !Changes || _command is "defrag" or "reclaim" or "console" or "move-leader" or "lock"
        or "elect" or "lease keep-alive" or "edit" or "check perf" or "check datascale";

    private bool HasVariable => InheritedFlags.IsInherited(invocation, GlobalFlags.Endpoints);

    // An operator may use the certificates of one member for another cluster. A variable may just be left over.
    private NodeMember? NamedMember => NodeFlag.MemberOf(invocation) is { } member
        && (invocation.Changed(GlobalFlags.Endpoints) || invocation.Changed(GlobalFlags.DiscoverySrv))
        && (NodeFlag.NamesFile(invocation) ? Changes || HasVariable : Changes && HasVariable)
            ? member
            : null;

    private TypedCommand Typed => new(invocation.Line);

    /// <summary>Returns the endpoints to use, or ends the command.</summary>
    public async Task<IReadOnlyList<string>> RunAsync()
    {
        // It compares the IDs itself. A member that has lost its data may answer for another cluster at its own port.
        if (_command == "recover")
        {
            RequireClusterOf(_expected == "" ? NamedMember : null, Array.Empty<string>().ToLookup(static one => one));
            return options.Endpoints;
        }

        var timeout = invocation.Duration(GlobalFlags.CommandTimeout);
        var answers = await EndpointClusters.AskAsync(
            options,
            timeout > TimeSpan.Zero && timeout < TimeSpan.FromMinutes(1) ? timeout : TimeSpan.FromMinutes(1),
            waitsForAll: _command is "member replace" or "defrag",
            invocation.Cancellation);
        var clusters = answers.Where(static one => one.ClusterId != "")
            .ToLookup(static one => one.ClusterId, static one => one.Endpoint);
        if (_expected != "")
        {
            return Keep(answers, _expected);
        }

        RequireClusterOf(NamedMember, clusters);
        return MayMix && clusters.Count > 1
                ? throw Refusal("the endpoints belong to different clusters", clusters.Select(Choice))
            : Changes && _command != "defrag" && clusters.Count == 1 ? Keep(answers, clusters.First().Key)
            : options.Endpoints;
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

    // An endpoint that is silent now may answer for another cluster later, unless this one lists it.
    private List<string> Keep(IReadOnlyList<EndpointCluster> answers, string cluster)
    {
        static string Describe(EndpointCluster one) => EndpointText.WithoutCredentials(one.Endpoint)
            + (one.ClusterId is "" ? $" does not tell its cluster ({one.Problem})" : $" is of cluster {one.ClusterId}");
        var own = answers.Where(one => one.ClusterId == cluster).ToList();
        if (own.Count == 0)
        {
            throw new ExitException(
                ExitCodes.Error,
                VisibleText.Of(
                    $"this command is for cluster {cluster}, but {string.Join(", and ", answers.Select(Describe))}. "
                    + $"Nothing was changed. It needs a member of that cluster in --{GlobalFlags.Endpoints} or "
                    + $"--{NodeFlag.Name}=FILE"));
        }

        var listed = own.SelectMany(static one => one.Addresses).ToHashSet(StringComparer.Ordinal);
        var kept = answers.Where(one => one.ClusterId == cluster || (one.ClusterId is ""
            && (Reports || ComparesIds || (Lasts && listed.Contains(EndpointText.Address(one.Endpoint)))))).ToList();
        foreach (var one in answers.Except(kept).Where(_ => _expected != ""))
        {
            // It must not report success for a member that it has skipped.
            if (_command == "defrag" && one.ClusterId is "")
            {
                throw Refusal($"{Describe(one)}, and cluster {cluster} does not list it", []);
            }

            invocation.Console.WriteErrorLine(VisibleText.Of($"Warning: {Describe(one)}, and is left out."));
        }

        ClusterId = cluster;
        return kept.ConvertAll(static one => one.Endpoint);
    }

    // Without the IDs of both sides, the ports decide. doctor must still see a stranger among the members.
    private void RequireClusterOf(NodeMember? member, ILookup<string, string> clusters)
    {
        if (member is null)
        {
            return;
        }

        var own = StoredIdentity.Read(member.DataDirectory, member.WalDirectory)?.ClusterId;
        var foreign = own is not null && clusters.Count > 0
            ? clusters.Where(one => one.Key != own).SelectMany(static one => one).ToList()
            : [.. options.Endpoints.Where(one => !member.MayServe(one, onAnyHost: true))];
        if (foreign.Count == 0 || (Reports && own is not null && clusters.Contains(own)))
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
