using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Setup.Plans;

namespace Netcd.Setup.Folders;

/// <summary>The files that configure a member and a client. They work with Go etcd and with netcd.</summary>
internal static class ConfigurationText
{
    /// <summary>The member's <c>--start-marks-dir</c>, in its folder.</summary>
    public const string Marks = "marks";

    public static FolderFile Member(ClusterPlan plan, MemberHost member, bool joins)
    {
        return new FolderFile($"{member.Name}/{FolderNames.Configuration}", $"""
            # The member {member.Name}. With --config-file, etcd ignores all other flags and ETCD_ variables.
            name: {GoText.Quote(member.Name)}
            data-dir: {GoText.Quote(plan.DataDirectory(member))}

            {string.Join('\n', Urls(plan, member))}

            # Only the first start, on an empty data directory, reads these.
            initial-cluster: {GoText.Quote(plan.InitialCluster)}
            initial-cluster-state: {(joins ? "existing" : "new")}
            initial-cluster-token: {GoText.Quote(plan.Token)}

            # netcd notes its start here, so that it founds no empty cluster after a loss of its data.
            start-marks-dir: {PathOf(Marks)}

            client-transport-security:
              cert-file: {PathOf(FolderNames.ServerPair)}
              key-file: {PathOf(FolderNames.ServerPair)}
              trusted-ca-file: {PathOf(FolderNames.ClientTrust)}
              client-cert-auth: true

            peer-transport-security:
              cert-file: {PathOf(FolderNames.PeerPair)}
              key-file: {PathOf(FolderNames.PeerPair)}
              trusted-ca-file: {PathOf(FolderNames.PeerTrust)}
              client-cert-auth: true

            """);

        string PathOf(string file) => GoText.Quote(Path.Join(plan.ConfigFolder(member), file));
    }

    /// <summary>Returns the lines that let a member join a running cluster.</summary>
    public static string[] Joining(string initialCluster) =>
        [$"initial-cluster: {GoText.Quote(initialCluster)}", "initial-cluster-state: existing"];

    /// <summary>Returns the lines that differ when a member is replaced by one of the same name.</summary>
    public static string[] Moved(ClusterPlan plan, MemberHost member) =>
        [.. Urls(plan, member), .. Joining(plan.InitialCluster)];

    public static string Endpoints(ClusterPlan plan) => $"export ETCDCTL_ENDPOINTS={ShellText.Quote(plan.Endpoints)}";

    public static FolderFile Unit(ClusterPlan plan, MemberHost member)
    {
        var folder = UnitWord(plan.ConfigFolder(member));
        var data = UnitWord(plan.DataDirectory(member));
        var marks = $"{plan.ConfigFolder(member)}/{Marks}";
        var mark = UnitWord($"{marks}/v1-cluster-{Uri.EscapeDataString(plan.Token)}");
        var settings = UnitWord($"{plan.ConfigFolder(member)}/{FolderNames.Configuration}");
        var guard = UnitWord(
            "test ! -e \"$1\" || test -e \"$2/member/snap/db\" || grep -q '^initial-cluster-state:.*existing' \"$3\" "
            + "|| ! grep '^data-dir:' \"$3\" | grep -qF \"\\\"$2\\\"\" "
            + "|| { echo \"$2 has no data, but $1 exists: run etcdctl member replace, or etcdctl recover\"; exit 1; }");

        // Only commands expand variables.
        string Writable(string path) => UnitWord($"-{path}").Replace("$$", "$", StringComparison.Ordinal);
        var flag = UnitWord($"--config-file={plan.ConfigFolder(member)}/{FolderNames.Configuration}");
        return new FolderFile($"{member.Name}/{FolderNames.Unit}", $"""
            [Unit]
            Description=etcd member {member.Name}
            Wants=network-online.target
            After=network-online.target
            StartLimitIntervalSec=0
            # Other units and the boot wait no longer than this for the member, which then goes on starting.
            JobRunningTimeoutSec=120s

            [Service]
            # The member is ready when its cluster has a leader, so it may wait long for the others.
            Type=notify
            TimeoutStartSec=infinity
            # The packages create this user. Without one, run: useradd --system --user-group etcd
            User=etcd
            ExecStartPre=+chown -R etcd: {folder}
            ExecStartPre=+install -d -o etcd -m 700 {data}
            ExecStartPre=+mkdir -p {UnitWord(marks)}
            ExecStartPre=+chown -h etcd: {UnitWord(marks)}
            # Go etcd ignores start-marks-dir, so these two lines keep it from founding the cluster a second time.
            ExecStartPre=sh -c {guard} - {mark} {data} {settings}
            ExecStartPost=-touch {mark}
            ExecStart=etcd {flag}
            LimitNOFILE=65536
            # A member that was removed from its cluster exits with 0, and stays down.
            Restart=on-failure
            RestartSec=5s

            ProtectSystem=full
            ReadWritePaths={Writable(plan.DataDirectory(member))}
            ReadWritePaths={Writable(marks)}
            CapabilityBoundingSet=
            NoNewPrivileges=yes
            PrivateDevices=yes
            ProtectControlGroups=yes
            ProtectKernelModules=yes
            ProtectKernelTunables=yes
            RestrictNamespaces=yes

            [Install]
            WantedBy=multi-user.target

            """);
    }

    public static FolderFile Client(ClusterPlan plan, string root, ClientFolder client)
    {
        var folder = Path.Join(root, client.Path);
        var pair = ShellText.Quote($"{folder}/{FolderNames.ClientPair}");
        return new FolderFile($"{client.Path}/{FolderNames.Environment}", $"""
            # Settings of etcdctl for the user {client.User}. Read them into a shell with the command ".".
            {Endpoints(plan)}
            export ETCDCTL_CACERT={ShellText.Quote($"{folder}/{FolderNames.ClientTrust}")}
            export ETCDCTL_CERT={pair}
            export ETCDCTL_KEY={pair}
            {(client == ClientFolder.Admin ? $"export {ClusterFolder.Variable}={ShellText.Quote(root)}\n" : "")}
            """);
    }

    public static FolderFile Marker(ClientFolder client) => new(
        client.Marker, "While this file exists, etcdutl certs gives this client certificates without a common name.\n");

    private static string[] Urls(ClusterPlan plan, MemberHost member)
    {
        // A listener needs an address, and only the machine knows which of its addresses has the name.
        var listen = member.Host is { Address: null, IsLoopback: false } ? "0.0.0.0" : member.Host.InUrl;
        return
        [
            $"listen-client-urls: https://{listen}:{plan.ClientPort}",
            $"advertise-client-urls: {plan.ClientUrl(member)}",
            $"listen-peer-urls: https://{listen}:{plan.PeerPort}",
            $"initial-advertise-peer-urls: {plan.PeerUrl(member)}",
        ];
    }

    // systemd reads C's escapes within quotes, and expands % and $.
    private static string UnitWord(string word) => ShellText.Quote(word) == word && !word.Contains('%')
        ? word
        : GoText.Quote(word.Replace("%", "%%", StringComparison.Ordinal).Replace("$", "$$", StringComparison.Ordinal));
}
