using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Offline.Reading;
using Netcd.Setup.Nodes;

namespace Netcd.Commands.Nodes;

/// <summary>
/// Writes the commands for the members of a cluster, if this machine's layout is recognized. The other machines may
/// differ, so a command that changes something checks its machine again.
/// </summary>
public sealed class NodeCommands
{
    private NodeCommands(NodeMember member, ProgramConsole console)
    {
        // sudo would drop the variables of a shell that is root's already.
        var variables = console.Environment;
        var program = Path.GetFileName(variables.GetValueOrDefault("SUDO_COMMAND", "").Split(' ')[0]);
        var stored = StoredIdentity.Read(member.DataDirectory, member.WalDirectory);
        Member = member;
        Control = ControlOf(member) with
        {
            DataFlags = DataFlagsOf(null),
            Own = (
                stored?.ClusterId ?? "",
                new ListedMember(stored?.MemberId ?? "", member.Name, PeerUrlsOf(member), [], IsLearner: false)),
            NeedsSudo = program is "etcdctl" or "etcdutl"
                && !variables.Keys.Any(static name => name.StartsWith("ETCDCTL_", StringComparison.Ordinal)),
        };
    }

    public NodeMember Member { get; }

    public MemberControl Control { get; }

    /// <summary>Returns null if there is no member, or if its layout is not recognized.</summary>
    public static NodeCommands? Of(NodeMember? member, ProgramConsole console) =>
        member is { Doubt: "" } && HasOwnProcess(member) ? new NodeCommands(member, console) : null;

    /// <summary>Returns null unless a member of this machine keeps its data in the directory.</summary>
    public static NodeCommands? OfDirectory(string directory, ProgramConsole console) =>
        Of(Search(static search => search.FindAll()).FirstOrDefault(one => Uses(one, directory)), console);

    /// <summary>Returns the flags that name the files of a member (null: any); null if they are unknown.</summary>
    public string? DataFlagsOf(string? name) =>
        PathOf(name, Member.DataDirectory) is { } data && PathOf(name, Member.WalDirectory) is { } log
            ? $"--data-dir={ShellText.Quote(data)}{(log.Length > 0 ? $" --wal-dir={ShellText.Quote(log)}" : "")}"
            : null;

    internal static bool Uses(NodeMember member, string directory) =>
        Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory)) == member.DataDirectory;

    internal static List<string> PeerUrlsOf(NodeMember member) => [.. member.PeerUrls.Select(NodeAccess.TextOf)];

    // A fault in these files costs only the advice.
    internal static IReadOnlyList<NodeMember> Search(Func<NodeSearch, IReadOnlyList<NodeMember>> find)
    {
        try
        {
            return find(new NodeSearch(NodeFiles.OfMachine));
        }
        catch (NodeException)
        {
            return [];
        }
    }

    // Something else may run a member at the port of an idle unit.
    private static bool HasOwnProcess(NodeMember member)
    {
        try
        {
            _ = MemberProcesses.Of(member, NodeFiles.OfMachine);
            return true;
        }
        catch (NodeException)
        {
            return false;
        }
    }

    private static MemberControl ControlOf(NodeMember member)
    {
        var podLog = $"tail -q /var/log/pods/{ShellText.Quote(member.Pod)}-*/etcd/*.log";
        return member.Layout switch
        {
            NodeLayout.Kubeadm =>
                new(member.LayoutName, podLog, $"ls -l {PodFolder.Manifests}; systemctl status kubelet"),
            NodeLayout.Rke2 => MemberControl.OfUnit(member.LayoutName, member.Unit) with { Log = podLog },
            NodeLayout.K3s or NodeLayout.Kubespray => MemberControl.OfUnit(member.LayoutName, member.Unit),
            _ => MemberControl.OfUnit("systemd", member.Unit),
        };
    }

    // A path with this member's name in it is known for another member only if the name is its last folder.
    private string? PathOf(string? name, string path)
    {
        var own = Member.Name;
        return name == own || own == "default" || !path.Split('/', '.').Contains(own) ? path
            : name is [not '.', ..] && !name.Contains('/') && Path.GetFileName(path) == own ? path[..^own.Length] + name
            : null;
    }
}
