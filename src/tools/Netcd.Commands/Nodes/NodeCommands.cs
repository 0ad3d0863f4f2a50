using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.CommandLine;
using Netcd.Doctor.Results;
using Netcd.Setup.Nodes;

namespace Netcd.Commands.Nodes;

/// <summary>
/// The shell commands for the members of a cluster, if all their machines are set up like this one. None of them
/// deletes a file.
/// </summary>
public sealed class NodeCommands
{
    private const string Stopped = NodeSearch.StoppedManifest;
    private const string PodLog = "tail -q /var/log/pods/kube-system_etcd-*/etcd/*.log";

    // A container that the runtime has been told to start needs a moment to appear.
    private const int PodStartSeconds = 5;

    // As long as a kubelet waits before it kills a pod.
    private const int GraceSeconds = 30;

    private NodeCommands(NodeMember member, ProgramConsole console)
    {
        // sudo would drop the variables of a shell that is root's already.
        var variables = console.Environment;
        var program = Path.GetFileName(variables.GetValueOrDefault("SUDO_COMMAND", "").Split(' ')[0]);
        Member = member;
        Control = ControlOf(member) with
        {
            DataFlags = DataFlagsOf(null),
            NeedsSudo = program is "etcdctl" or "etcdutl"
                && !variables.Keys.Any(static name => name.StartsWith("ETCDCTL_", StringComparison.Ordinal)),
        };
    }

    public NodeMember Member { get; }

    public MemberControl Control { get; }

    /// <summary>Returns null if there is no member, or if nothing tells what starts it.</summary>
    public static NodeCommands? Of(NodeMember? member, ProgramConsole console) =>
        member is null or { Layout: NodeLayout.Other } ? null : new NodeCommands(member, console);

    /// <summary>Returns null unless this machine's member keeps its data in the directory.</summary>
    public static NodeCommands? OfDirectory(string directory, ProgramConsole console) =>
        OfMachine(console) is { } node && node.Uses(directory) ? node : null;

    public static NodeCommands? OfMachine(ProgramConsole console) =>
        Of(new NodeSearch(NodeFiles.OfMachine).TryFind(), console);

    public bool Uses(string directory) =>
        Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory)) == Member.DataDirectory;

    /// <summary>Returns the flags that name the files of a member (null: any); null if they are unknown.</summary>
    public string? DataFlagsOf(string? name) => PlacesOf(name) is var (data, log)
        ? $"--data-dir={Quote(data)}{(log.Length > 0 ? $" --wal-dir={Quote(log)}" : "")}"
        : null;

    /// <summary>
    /// Returns the command that leaves a stopped member without data; null if its files are unknown. The log comes
    /// first, because its directory may be a mount point, which cannot be moved.
    /// </summary>
    public string? MoveAside(string name) => PlacesOf(name) is var (data, log)
        ? string.Join(" && ", new[] { log, $"{data}/member" }.Where(static one => one != "").Select(static path =>
            $"if test -e {Quote(path)}; then mv -T --backup=numbered {Quote(path)} {Quote(path + ".old")}; fi"))
        : null;

    /// <summary>Returns the command that gives this member's files to the user that runs it.</summary>
    public string GiveToOwner() => Member.Settings.User is { Length: > 0 } user
        ? $"chown -R {Quote(user + ":")} {Quote(Member.DataDirectory)}"
            + (Member.WalDirectory.Length > 0 ? $" {Quote(Member.WalDirectory)}" : "")
        : $"chown -R --reference={Quote(Member.DataDirectory)} {Quote(Member.DataDirectory + "/member")}";

    /// <summary>
    /// Returns a command that fails unless the machine's settings have this peer URL as their own. Null if their file
    /// on another machine is unknown.
    /// </summary>
    public string? OnlyOn(string name, string peerUrl)
    {
        var url = string.Concat(peerUrl.Select(static one => one is '.' or '[' ? $"[{one}]" : $"{one}"));
        return SettingsOf(name) is not { } files || !peerUrl.All(IsPlain) ? null : Require(
            $"grep -Eiqs {Quote($"^[^#]*(advertise|listen).peer.urls[^a-z]+([^ ]*,)?{url}\\b")} {files}",
            $"This is not the machine of {name}, or its settings have another peer URL.");
    }

    /// <summary>Returns a command that fails if the member could found a cluster; null if nothing tells.</summary>
    public string? OnlyAsJoiner(string name) =>
        Member.Layout is NodeLayout.K3s or NodeLayout.Rke2 || SettingsOf(name) is not { } files ? null : Require(
            $"grep -Eihs -A1 '^[^#]*initial.cluster.state' {files} | grep -q existing",
            "Its settings lack initial-cluster-state=existing, so it could found an empty cluster.");

    /// <summary>Returns a condition that holds unless the machine's log is that of the member with this ID.</summary>
    public string? LacksLogOf(ulong id, string name)
    {
        // Each segment begins with the ID as field 1 of a message, which field 2 follows (docs/formats/wal.md).
        var field = new byte[ProtoSize.UInt64(1, id)];
        new ProtoWriter(field).UInt64(1, id);
        return PlacesOf(name) is var (data, log)
            ? $"! head -qc 64 {Quote(log.Length > 0 ? log : $"{data}/member/wal")}/*.wal 2> /dev/null "
                + $"| od -An -v -tx1 | tr -d ' \\n' | grep -q {Convert.ToHexStringLower(field)}10"
            : null;
    }

    /// <summary>Returns a command that fails with a sentence unless a condition holds.</summary>
    public static string Require(string condition, string otherwise) =>
        $"if {condition}; then true; else echo {Quote(otherwise)}; false; fi";

    /// <summary>Returns the command that writes flags into a stopped member's settings; null for none.</summary>
    public string? Set(IReadOnlyList<(string Flag, string Value)> flags)
    {
        if (!flags.SelectMany(static one => one.Value).All(IsPlain))
        {
            return null;
        }

        if (Member.Layout == NodeLayout.Kubespray)
        {
            var variables = flags
                .Select(static one => (Name: $"ETCD_{one.Flag.Replace('-', '_').ToUpperInvariant()}", one.Value));
            return $"sed -E -i.old '/^({string.Join('|', variables.Select(static one => one.Name))})=/d' "
                + $"{NodeSearch.KubesprayFile} && printf '\\n%s' "
                + $"{string.Concat(variables.Select(static one => $"{Quote($"{one.Name}={one.Value}")} "))}'' "
                + $">> {NodeSearch.KubesprayFile}";
        }

        // The check comes first, so that a manifest with another spelling stays as it is.
        var lines = string.Concat(flags.Select(static one => $"\\n\\1- --{one.Flag}={one.Value}"));
        var names = string.Join('|', flags.Select(static one => one.Flag));
        return Member.Layout == NodeLayout.Kubeadm
            ? $"if grep -q '^ *- --data-dir=' {Stopped} "
                + $"&& ! grep -Eq '^ *- ([^-/a-z]-|--[-a-z]*(name|cluster|state|urls|dir)\\s*$)' {Stopped}; "
                + $"then sed -E -i.old '/^ *- --?({names})=/d; s#^( *)- --data-dir=.*#&{lines}#' {Stopped}; "
                + $"else echo 'Set the flags in {Stopped} by hand, and move the data aside.'; false; fi"
            : null;
    }

    private static string Quote(string word) => ShellText.Quote(word);

    private static MemberControl ControlOf(NodeMember member)
    {
        var port = member.Settings.UrlsOf("listen-peer-urls") is [var first, ..] ? first.Port : 2380;
        var manifest = Quote(ManifestOf(member));

        // The kubelet would run a copy of the manifest in place of the original.
        var moves = member.Copies.Select(static one => (From: Quote(one), To: "/etc/kubernetes/"))
            .Append((From: manifest, To: Stopped))
            .Select(static one => $"if test -e {one.From}; then mv --backup=numbered {one.From} {one.To}; fi && ");
        return member.Layout switch
        {
            // The kubelet may just be starting a member that has crashed. With its old flags and without its data, that
            // member could found an empty cluster. A restart of the kubelet cancels this.
            NodeLayout.Kubeadm => new(
                member.LayoutName,
                $"{string.Concat(moves)}systemctl try-restart kubelet && "
                + EndPod(port, $"^[^ ]*etcd .*listen-peer-urls[= ][^ ]*:{port}([ ,/]|$)"),
                $"if test -e {Stopped}; then mv -n {Stopped} {manifest}; fi && "
                + Require($"test -e {manifest}", $"Put its manifest back into {NodeSearch.Manifests}.")
                + " && systemctl restart kubelet",
                PodLog,
                $"ls -l {NodeSearch.Manifests}; systemctl status kubelet"),

            NodeLayout.K3s => MemberControl.OfUnit(member.LayoutName, "k3s"),
            NodeLayout.Rke2 => MemberControl.OfUnit(member.LayoutName, "rke2-server") with
            {
                Stop = $"systemctl stop rke2-server && {EndPod(port, $"^[^ ]*etcd --config-file={member.Source}")}",
                Log = PodLog,
            },
            NodeLayout.Kubespray => MemberControl.OfUnit(member.LayoutName, "etcd"),
            _ => MemberControl.OfUnit("systemd", "etcd"),
        };
    }

    // A kubelet stops no pod until it has reached an API server (kubernetes/kubernetes#105543), so this ends the
    // process. It has no port while it starts or closes its files. Other pods have a network or a port of their own.
    // Without ss or pkill, the loop would end too early.
    private static string EndPod(int port, string process) =>
        $"ss -V > /dev/null && pkill -V > /dev/null && (n=0; while pkill -$((n < {GraceSeconds} ? 15 : 9)) "
        + $"--ns $$ --nslist net -f {Quote(process)} || ss -Hltn sport = :{port} | grep -q . "
        + $"|| test $n -lt {PodStartSeconds}; do sleep 1; n=$((n + 1)); done)";

    private static string ManifestOf(NodeMember member) =>
        member.Source.StartsWith($"{NodeSearch.Manifests}/", StringComparison.Ordinal)
            ? member.Source
            : $"{NodeSearch.Manifests}/etcd.yaml";

    // Such values mean the same to sed, YAML and systemd.
    private static bool IsPlain(char letter) => char.IsAsciiLetterOrDigit(letter) || "._:/,=[]-".Contains(letter);

    // Returns quoted paths; null if they are unknown on that member's machine.
    private string? SettingsOf(string name)
    {
        var (own, source) = (Member.Settings.ConfigurationFile, Member.Source);
        string?[] paths = Member.Layout == NodeLayout.Kubeadm
                ? [ManifestOf(Member), Stopped, .. Member.IsInContainer ? [] : new[] { source }]
            : own.Length > 0 ? [PathOf(name, own, Path.GetFileName(own).Length + 1)]
            : [source, .. Member.Settings.UnitFiles];
        return paths.Contains(null) ? null : string.Join(' ', paths.OfType<string>().Distinct().Select(Quote));
    }

    private (string Data, string Log)? PlacesOf(string? name) =>
        PathOf(name, Member.DataDirectory) is { } data && PathOf(name, Member.WalDirectory) is { } log
            ? (data, log)
            : null;

    // A path with this member's name in it is known for another member only if the name is its last folder.
    private string? PathOf(string? name, string path, int fileLength = 0)
    {
        var (own, folder) = (Member.Name, path[..^fileLength]);
        return name == own || own == "default" || !path.Split('/', '.').Contains(own) ? path
            : name is [not '.', ..] && !name.Contains('/') && Path.GetFileName(folder) == own
                ? folder[..^own.Length] + name + path[folder.Length..]
            : null;
    }
}
