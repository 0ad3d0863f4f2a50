using Netcd.Setup.Nodes;
using Netcd.TestKit;

namespace Netcd.Tools.Tests.Setup;

public sealed class NodeSearchTests : IDisposable
{
    private const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";
    private const string Unit = "/lib/systemd/system/etcd.service";

    private readonly TemporaryDirectory _root = new();

    private NodeFiles Files => new(_root.Path);

    [Theory]
    [InlineData("command: [etcd, --name=cp1, --data-dir=/data, --listen-client-urls=http://10.0.0.1:2379]")]
    [InlineData("command:\n    - etcd\n    # - --name=old\n    - --name=cp1 # new\n    - '--data-dir=/data'\n    - \"--listen-client-urls=http://10.0.0.1:2379\"")]
    [InlineData("command: [/usr/local/bin/etcd]\n    args: [--name, cp1, --client-cert-auth, -data-dir, /data/, --listen-client-urls, 'http://10.0.0.1:2379']")]
    [InlineData("args: [--name=old, --name=cp1, --data-dir=/data, --listen-client-urls=http://10.0.0.1:2379]")]
    [InlineData("command: [etcd, --name=$(NAME)]\n    env: [{name: NAME, value: cp1}, {name: ETCD_DATA_DIR, value: /data}, {name: ETCD_LISTEN_CLIENT_URLS, value: 'http://10.0.0.1:2379'}]")]
    [InlineData("command:\n    - sh\n    - -ec\n    - |\n      chmod 700 /x/etcd\n      exec etcd --name cp1 \\\n        --data-dir='/data' --listen-client-urls=http://10.0.0.1:2379")]
    public void Each_spelling_of_a_manifest_gives_the_same_member(string command)
    {
        foreach (var (start, lineEnd) in new[] { ("", "\n"), ("\ufeff# Edited on Windows.\n---\n", "\r\n") })
        {
            Write(Manifest, (start + Pod(command)).ReplaceLineEndings(lineEnd));

            var member = new NodeSearch(Files).Find()!;

            Assert.Equal((NodeLayout.Kubeadm, "cp1", "/mnt/disk/etcd"), (member.Layout, member.Name, member.DataDirectory));
            Assert.Equal("http://10.0.0.1:2379", NodeAccess.TextOf(new NodeAccess(member, Files).Endpoint));
        }
    }

    [Fact]
    public void A_unit_is_read_with_its_drop_ins_and_its_variables()
    {
        Write("/proc/sys/kernel/hostname", "node7\n");
        Write(Unit, "[Service]\nEnvironment=ETCD_NAME=%H \"ETCD_DATA_DIR=/old dir\"\nEnvironmentFile=-/etc/default/%p\nExecStart=/usr/bin/etcd --name=old");
        Write("/etc/default/etcd", "ETCD_DATA_DIR='new dir'\r\n# ETCD_WAL_DIR=/no\r\nMORE=\"--wal-dir /log\"\r\n");
        Write("/etc/systemd/system/etcd.service.d/a.conf", "[Service]\nWorkingDirectory=/srv\nExecStart=\nExecStart=ionice -c2 /opt/etcd \\\n# no\n  --listen-client-urls=http://[::]:7 $MORE");

        var member = new NodeSearch(Files).Find()!;

        Assert.Equal((NodeLayout.Systemd, "node7", "/srv/new dir", "/log"), (member.Layout, member.Name, member.DataDirectory, member.WalDirectory));
        Assert.Equal([Unit, "/etc/systemd/system/etcd.service.d/a.conf", "/etc/default/etcd"], member.Settings.UnitFiles);
        Assert.Equal((true, false, true), (member.MayServe("localhost:7", false), member.MayServe("localhost:8", true), member.MayServe("http://far:7", true)));
        Assert.Equal("http://127.0.0.1:7", NodeAccess.TextOf(new NodeAccess(member, Files).Endpoint));
    }

    [Fact]
    public void A_configuration_file_replaces_all_flags()
    {
        Write(Unit, "[Service]\nEnvironment=ETCD_WAL_DIR=/no\nExecStart=/bin/bash -c \"GOMAXPROCS=2 /usr/bin/etcd --name=no --config-file /etc/e.yml\"");
        Write("/etc/e.yml", "name: yes1\nlisten-metrics-urls: http://0.0.0.0:9000");

        var member = new NodeSearch(Files).Find()!;

        Assert.Equal(("yes1", "/yes1.etcd", ""), (member.Name, member.DataDirectory, member.WalDirectory));
        Assert.Equal(["http://127.0.0.1:9000", "http://:9000"], new NodeAccess(member, Files).MetricsUrls);
    }

    [Theory]
    [InlineData(Manifest)]
    [InlineData("/etc/kubernetes/manifests/etcd.manifest")]
    [InlineData("/etc/kubernetes/etcd.yaml.stopped")]
    public void A_pod_comes_before_the_unit_of_a_package(string path)
    {
        Write(Unit, "[Service]\nExecStart=/usr/bin/etcd --data-dir=/old");
        Write("/old/member/snap/db", "");
        Write(path, Pod("command: [etcd]"));

        Assert.Equal(path, new NodeSearch(Files).Find()!.Source);
    }

    [Fact]
    public void Of_two_installers_the_one_with_data_counts_and_two_with_data_need_a_choice()
    {
        Write(Manifest, Pod("command: [etcd, --data-dir=/data]"));
        Write("/etc/rancher/k3s/config.yaml", "data-dir: /opt/k3s/");
        Write("/opt/k3s/server/db/etcd/config", "data-dir: /opt/k3s/server/db/etcd");
        Write("/opt/k3s/server/db/etcd/member/snap/db", "");
        Assert.Equal(NodeLayout.K3s, new NodeSearch(Files).Find()!.Layout);

        Write("/mnt/disk/etcd/member/snap/db", "");

        Assert.EndsWith(
            $"--node={Manifest} or --node=/opt/k3s/server/db/etcd/config",
            Assert.Throws<NodeException>(new NodeSearch(Files).Find).Message,
            StringComparison.Ordinal);
        Assert.Equal(NodeLayout.Kubeadm, new NodeSearch(Files).Read(Manifest).Layout);
    }

    [Fact]
    public void A_masked_unit_is_no_member()
    {
        Write(Unit, "[Service]\nExecStart=/usr/bin/etcd");
        Write("/etc/systemd/system/etcd.service", "");

        Assert.Null(new NodeSearch(Files).Find());
    }

    [Theory]
    [InlineData("spec: [", 1, "is not valid YAML")]
    [InlineData("#", 2 << 20, "has more than 1 MiB")]
    [InlineData("hello", 1, "is not a manifest, configuration or environment file")]
    public void A_bad_file_is_named(string text, int times, string error)
    {
        Write(Manifest, string.Concat(Enumerable.Repeat(text, times)));

        Assert.StartsWith(
            $"{Manifest} {error}", Assert.Throws<NodeException>(() => new NodeSearch(Files).Read(Manifest)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ExecStart=/usr/bin/etcd", "")]
    [InlineData("ExecStart=/usr/bin/ionice -c2 -n 0 /usr/bin/etcd", "")]
    [InlineData("ExecStart=/bin/bash -c \"GOMAXPROCS=2 exec /usr/bin/etcd --name=a\"", "")]
    [InlineData("ExecStart=/usr/bin/docker run -v /srv:/var/lib/etcd coreos/image etcd --data-dir=/var/lib/etcd", "another program")]
    [InlineData("ExecStart=/usr/bin/podman start --attach member", "another program")]
    [InlineData("ExecStart=/usr/local/bin/etcd", "a script")]
    [InlineData("ExecStart=/usr/bin/etcd\nBindPaths=/srv:/var/lib/etcd", "BindPaths")]
    public void Only_a_unit_that_runs_the_program_itself_is_recognized(string lines, string doubt)
    {
        Write("/usr/local/bin/etcd", "#!/bin/bash\ndocker run");
        Write(Unit, $"[Service]\n{lines}");
        AssertDoubt(doubt, new NodeSearch(Files).Find()!);

        Write("/etc/etcd.env", "ETCD_NAME=etcd1\nETCD_DATA_DIR=/var/lib/etcd");
        AssertDoubt("does not run it with", new NodeSearch(Files).Find()!);

        Write(Unit, $"[Service]\nEnvironmentFile=/etc/etcd.env\n{lines}");
        AssertDoubt(doubt, new NodeSearch(Files).Find()!);
    }

    [Theory]
    [InlineData(Manifest, "", "", "")]
    [InlineData("/etc/kubernetes/manifests/store.json", "", "", "")]
    [InlineData("/etc/kubernetes/etcd.yaml", "", "", "does not read")]
    [InlineData("/etc/kubelet.d/etcd.yaml", "", "", "does not read")]
    [InlineData("/etc/kubernetes/manifests/.etcd.yaml", "", "", "does not read")]
    [InlineData(Manifest, "kind: Pod", "kind: Template", "no manifest of a pod")]
    [InlineData(Manifest, "hostNetwork: true", "hostNetwork: false", "a network of its own")]
    [InlineData(Manifest, "hostPath: {path: /mnt/disk}", "emptyDir: {}", "hostPath")]
    [InlineData(Manifest, "=/data", "=/elsewhere", "hostPath")]
    public void Only_a_pod_that_the_kubelet_runs_on_files_of_the_machine_is_recognized(string path, string old, string other, string doubt)
    {
        var pod = Pod("command: [etcd, --data-dir=/data]");
        Write(path, old is "" ? pod : pod.Replace(old, other, StringComparison.Ordinal));

        AssertDoubt(doubt, new NodeSearch(Files).Read(path));
    }

    [Fact]
    public void Only_files_with_the_same_pod_are_copies()
    {
        var pod = Pod("command: [etcd, --data-dir=/data]");
        Write(Manifest, pod);
        Write("/etc/kubernetes/manifests/backup", pod);
        Write("/etc/kubernetes/manifests/.etcd.yaml.swp", pod);
        Write("/etc/kubernetes/manifests/etcd.yaml.rej", "spec: [");
        Write("/etc/kubernetes/manifests/etcd.txt", pod.Replace("kind: Pod", "", StringComparison.Ordinal));
        Write("/etc/kubernetes/etcd.yaml.stopped", pod.Replace("/mnt/disk", "/mnt/old", StringComparison.Ordinal));
        var member = new NodeSearch(Files).Find()!;
        Assert.Equal((Manifest, "/etc/kubernetes/manifests/backup", ""), (member.Source, Assert.Single(member.Copies), member.Doubt));

        Write("/etc/kubernetes/manifests/backup", pod.Replace("/mnt/disk", "/mnt/old", StringComparison.Ordinal));
        AssertDoubt("another data directory", new NodeSearch(Files).Read(Manifest));

        Write("/var/lib/kubelet/config.yaml", "staticPodPath: /etc/kubelet.d/");
        AssertDoubt("from /etc/kubelet.d", new NodeSearch(Files).Read(Manifest));
    }

    [Theory]
    [InlineData("/var/lib/k0s/pki/etcd/server.crt")]
    [InlineData("/etc/kubernetes/ssl/kube-ca.pem")]
    public void The_unit_of_a_package_beside_k0s_or_RKE1_is_no_member(string sign)
    {
        Write(Unit, "[Service]\nExecStart=/usr/bin/etcd");
        Write(sign, "");

        Assert.Empty(new NodeSearch(Files).FindAll());

        // With data, it may be a second cluster. It has to be named.
        Write("/default.etcd/member/snap/db", "");
        Assert.Equal((1, 0), (new NodeSearch(Files).FindAll().Count, new NodeSearch(Files).FindLikely().Count));
        Write(Manifest, Pod("command: [etcd, --data-dir=/data, --listen-peer-urls=http://10.0.0.1:2382]"));
        Assert.Equal(2, new NodeSearch(Files).FindLikely().Count);
        Assert.Equal((NodeLayout.Systemd, ""), new NodeSearch(Files).Read(Unit) is var unit ? (unit.Layout, unit.Doubt) : default);
    }

    [Theory]
    [InlineData("10.0.0.1:2382")]
    [InlineData("10.0.0.2:2380")]
    public void A_member_that_has_lost_its_data_does_not_give_way_to_a_second_cluster(string address)
    {
        Write(Manifest, Pod("command: [etcd, --data-dir=/data/main, --listen-peer-urls=http://10.0.0.1:2380]"));
        Write("/etc/kubernetes/manifests/etcd-events.yaml", Pod($"command: [etcd, --data-dir=/data/events, --listen-peer-urls=http://{address}]")
            .Replace("{name: etcd,", "{name: etcd-events,", StringComparison.Ordinal));
        Write("/mnt/disk/etcd/events/member/snap/db", "");

        Assert.StartsWith("this machine has several", Assert.Throws<NodeException>(new NodeSearch(Files).Find).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("'--data-dir' '/var/lib/rancher/k3s'", "")]
    [InlineData("--config /etc/rancher/k3s/config.yaml", "")]
    [InlineData("--data-dir=/var/lib/rancher/k3s2", "another data directory")]
    [InlineData("-c /srv/other.yaml", "or configuration")]
    public void The_files_of_k3s_are_recognized_unless_its_unit_names_others(string flags, string doubt)
    {
        const string Configuration = "/var/lib/rancher/k3s/server/db/etcd/config";
        Write(Configuration, "data-dir: /var/lib/rancher/k3s/server/db/etcd");
        Write("/opt/copy/server/db/etcd/config", "data-dir: /opt/copy/server/db/etcd");
        Write("/etc/systemd/system/k3s.service", $"[Service]\nExecStart=/usr/local/bin/k3s \\\n  server {flags}");

        AssertDoubt(doubt, new NodeSearch(Files).Read(Configuration));
        AssertDoubt("nothing tells", new NodeSearch(Files).Read("/opt/copy/server/db/etcd/config"));
    }

    [Theory]
    [InlineData("command:\n    - etcd\n    - --data-dir=/data\n    - --name=old\n    - -initial-cluster-state=new", true)]
    [InlineData("command:\n    - etcd\n    - --data-dir=/data\n    - '--name=old'", false)]
    [InlineData("command:\n    - etcd\n    - --data-dir=/data\n    - --name\n    - old", false)]
    [InlineData("command: [etcd, --data-dir=/data]", false)]
    public void The_flags_of_a_joining_member_are_written_only_if_the_result_has_them(string command, bool isWritten)
    {
        Write(Manifest, Pod(command));

        var text = JoinSettings.Edit(new NodeSearch(Files).Find()!, Files, [("name", "cp9"), ("initial-cluster-state", "existing")]);

        Write(Manifest, text ?? Pod(command));
        Assert.Equal((isWritten, isWritten), (text is not null, new NodeSearch(Files).Find() is { Name: "cp9", Joins: true }));
    }

    public void Dispose() => _root.Dispose();

    private static void AssertDoubt(string doubt, NodeMember member) =>
        Assert.True(doubt is "" ? member.Doubt is "" : member.Doubt.Contains(doubt, StringComparison.Ordinal), member.Doubt);

    private static string Pod(string command) => $$"""
        apiVersion: v1
        kind: Pod
        metadata: {name: etcd, namespace: kube-system}
        spec:
          hostNetwork: true
          containers:
          - name: sidecar
            command: [backup, --name=other]
          - name: etcd
            {{command}}
            volumeMounts: [{name: data, mountPath: /data/, subPath: etcd}]
          volumes: [{name: data, hostPath: {path: /mnt/disk} }]
        """;

    private void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_root.Path + path)!);
        File.WriteAllText(_root.Path + path, text);
    }
}
