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
    [InlineData(NodeSearch.StoppedManifest)]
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

    public void Dispose() => _root.Dispose();

    private static string Pod(string command) => $$"""
        spec:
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
