using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.Commands.Nodes;
using Netcd.Commands.Objects;
using Netcd.Ctl.Commands.Doctor;
using Netcd.Ctl.Session;
using Netcd.Disk;
using Netcd.Setup.Nodes;

namespace Netcd.Ctl.Nodes;

/// <summary>
/// <c>--node</c>: the flags that were not given take their values from the member on this machine. They do not count
/// as changed, so that printed commands repeat only <c>--node</c>.
/// </summary>
internal static class NodeFlag
{
    public const string Name = "node";

    public const string Help = $"--{Name}[=FILE]\tuse the member on this machine, or the one whose settings FILE has";

    private static NodeFiles Files => NodeFiles.OfMachine;

    /// <summary>It is hidden among the flags of etcd. Help pages list it after them.</summary>
    public static void AddTo(FlagSet flags) => flags.Add(
        new Flag(Name, '\0', "use the member on this machine", new NodeValue()) { IsHidden = true });

    /// <summary>Returns the member that the command uses; null for none.</summary>
    public static NodeMember? MemberOf(Invocation invocation) => ValueOf(invocation).Member;

    public static bool NamesFile(Invocation invocation) => ValueOf(invocation).File is not null;

    /// <summary>Returns the commands for the cluster's machines, also if the endpoints were given by hand.</summary>
    public static NodeCommands? CommandsOf(Invocation invocation)
    {
        // Another port is another cluster on the same machines, such as Kubespray's for events.
        var used = MemberOf(invocation);
        var member = used ?? (invocation.Changed(Name) ? null : new NodeSearch(Files).TryFind());
        return invocation.List(GlobalFlags.Endpoints).Any(one => member?.MayServe(one, used is not null) == true)
            ? NodeCommands.Of(member, invocation.Console)
            : null;
    }

    /// <summary>Returns the flag as a printed command must repeat it; null if that needs none.</summary>
    public static string? Repeated(Invocation invocation) =>
        InheritedFlags.IsInherited(invocation, Name) ? null
        : ValueOf(invocation) is { File: { } file } ? $"--{Name}={file}"
        : ValueOf(invocation) is { IsOn: true } or { Member: not null } ? $"--{Name}"
        : null;

    /// <summary>Call it after the environment has set its flags.</summary>
    public static Task ApplyAsync(Invocation invocation) =>
        ValueOf(invocation).IsOn ? UseAsync(invocation)
        : IsOwn(invocation.Command) && NamesNoCluster(invocation) ? OfferAsync(invocation)
        : Task.CompletedTask;

    /// <summary>After a failed call, tells a user at a terminal that the flag may help.</summary>
    public static Task SuggestAsync(Invocation invocation) =>
        invocation.Console.IsErrorTerminal && !IsOwn(invocation.Command) && NamesNoCluster(invocation)
            ? OfferAsync(invocation)
            : Task.CompletedTask;

    private static NodeValue ValueOf(Invocation invocation) => (NodeValue)invocation.Flags[Name].Value;

    private static bool IsOwn(Command? command) => command is not null && (command.IsAddition || IsOwn(command.Parent));

    // A backup is left out, because it would go on for months with a cluster that nobody has named.
    private static bool OnlyReads(Invocation invocation) => invocation.Command.Path.Split(' ') switch
    {
        [_, "doctor" or "clients" or "du" or "history" or "diff"] or [_, "k8s", not "restore"] => true,
        [_, "console"] => !invocation.Bool(ClusterConsole.WriteFlag),
        _ => false,
    };

    private static bool NamesNoCluster(Invocation invocation) => !Array.Exists(
        [
            Name, GlobalFlags.Endpoints, GlobalFlags.DiscoverySrv, GlobalFlags.CaCert, GlobalFlags.Cert,
            GlobalFlags.Key, GlobalFlags.InsecureTransport, GlobalFlags.InsecureSkipVerify,
        ],
        invocation.Changed);

    private static async Task UseAsync(Invocation invocation)
    {
        try
        {
            var search = new NodeSearch(Files);
            var member = ValueOf(invocation).File is { } file
                ? search.Read(Path.GetFullPath(SystemPath.Of(file)))
                : search.Find() ?? throw new NodeException(
                    "found no member of kubeadm, Kubespray, k3s, RKE2, etcd.service or etcdutl init on this machine. "
                    + $"Give its manifest or its configuration as --{Name}=FILE, or use --{GlobalFlags.Endpoints}");
            await FillAsync(invocation, member, isAnnounced: false);
        }
        catch (NodeException problem)
        {
            throw Refusal(problem);
        }
    }

    // The search comes first, so that a machine without a member makes no further connection.
    private static async Task OfferAsync(Invocation invocation)
    {
        static Task<bool> DefaultAnswersAsync() =>
            PortCheck.SpeaksPlainGrpcAsync(new Uri($"http://{FlagDefaults.Endpoint}"));
        var (console, reads) = (invocation.Console, OnlyReads(invocation));
        try
        {
            if (new NodeSearch(Files).Find() is not { } member || await DefaultAnswersAsync())
            {
                return;
            }

            if (reads)
            {
                await FillAsync(invocation, member, isAnnounced: true);
                return;
            }

            console.WriteErrorLine($"Note: {FlagDefaults.Endpoint} does not answer. To use {member}, add --{Name}.");
        }
        catch (NodeException problem)
        {
            if (await DefaultAnswersAsync())
            {
                return;
            }

            console.WriteErrorLine(
                problem.IsDenied && reads ? throw Refusal(problem)
                : problem.IsDenied ? $"Note: to use the member on this machine, add --{Name}, and use sudo."
                : VisibleText.Of($"Warning: {problem.Message}"));
        }
    }

    private static ExitException Refusal(NodeException problem) => problem.IsDenied
        ? new(ExitCodes.Io, VisibleText.Of($"{problem.Message}. To use the member on this machine, run this with sudo"))
        : new(ExitCodes.BadArguments, VisibleText.Of(problem.Message));

    // All files are read before a flag is set, so that a failure leaves the flags as they were.
    private static async Task FillAsync(Invocation invocation, NodeMember member, bool isAnnounced)
    {
        var access = new NodeAccess(member, Files);
        var hasEndpoints = invocation.Changed(GlobalFlags.Endpoints) || invocation.Changed(GlobalFlags.DiscoverySrv);
        var usesTls = hasEndpoints ? member.Settings["cert-file"].Length > 0 : access.UsesTls;
        var authority = usesTls && !invocation.Changed(GlobalFlags.CaCert) ? access.FindAuthority() : "";
        var (certificate, key) =
            usesTls && !invocation.Changed(GlobalFlags.Cert) && !invocation.Changed(GlobalFlags.Key)
                ? access.FindIdentity()
                : ("", "");
        var others = hasEndpoints || !IsOwn(invocation.Command) || authority.Length == 0
            ? []
            : await FindOthersAsync(access);
        var endpoints = hasEndpoints ? "" : string.Join(',', others.Append(access.Endpoint).Select(NodeAccess.TextOf));
        (string Flag, string Value)[] found =
        [
            (GlobalFlags.Endpoints, endpoints), (GlobalFlags.CaCert, authority), (GlobalFlags.Cert, certificate),
            (GlobalFlags.Key, key), (MetricsFlag.Name, string.Join(',', access.MetricsUrls)),
            (EncryptionFlag.Name, member.EncryptionFile),
        ];
        foreach (var (name, value) in found.Where(static one => one.Value.Length > 0))
        {
            if (invocation.Flags.Find(name) is { IsChanged: false } flag)
            {
                flag.Value.TrySet(value, out _);
            }
        }

        ValueOf(invocation).Member = member;
        if (isAnnounced || others.Count > 0)
        {
            invocation.Console.WriteErrorLine(VisibleText.Of(
                $"Found {member} at {NodeAccess.TextOf(access.Endpoint)}, in {member.Source}."
                + (others.Count > 0
                    ? $" It does not listen, so this also asks {string.Join(", ", others.Select(NodeAccess.TextOf))}."
                    : "")));
        }
    }

    private static async Task<List<Uri>> FindOthersAsync(NodeAccess access)
    {
        var others = Files.MayListen(access.Endpoint) ? [] : access.OtherEndpoints.Distinct().ToList();
        var answers = await Task.WhenAll(others.Select(PortCheck.AcceptsAsync));
        return [.. others.Where((_, index) => answers[index])];
    }
}
