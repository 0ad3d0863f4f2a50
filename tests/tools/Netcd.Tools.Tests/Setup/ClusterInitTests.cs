using Netcd.Setup.Plans;
using Netcd.TestKit.Disk;

namespace Netcd.Setup.Tests;

public sealed class ClusterInitTests
{
    [Fact]
    public void Each_machine_has_its_own_keys_and_none_of_a_CA()
    {
        var files = Sample.Initialized().Files();

        Assert.Equal(
            ["a/client-ca.crt", "a/etcd.service", "a/etcd.yaml", "a/peer-ca.crt", "a/peer.pem", "a/server.pem", "admin/client-ca.crt", "admin/client.pem", "admin/env"],
            files.Keys.Where(path => path[0] == 'a'));
        var keys = files.Values.Select(text => text.Split("BEGIN PRIVATE KEY")).Where(parts => parts.Length > 1).ToList();
        Assert.Equal(2 + (3 * 2) + 1, keys.Select(parts => parts[1]).Distinct().Count());
        Assert.Equal(9, keys.Sum(parts => parts.Length - 1));
        Sample.AssertAccepted(files, files);
    }

    [Fact]
    public void Clients_and_peers_have_separate_CAs()
    {
        var disk = Sample.Initialized();

        Assert.False(Sample.Trusts(disk.Text("a/peer-ca.crt"), disk.Text("admin/client.pem")));
        Assert.False(Sample.Trusts(disk.Text("a/peer-ca.crt"), disk.Text("b/server.pem")));
        Assert.False(Sample.Trusts(disk.Text("a/client-ca.crt"), disk.Text("b/peer.pem")));
    }

    [Theory]
    [InlineData("a/server.pem", "10.0.0.1",   true)]
    [InlineData("a/server.pem", "lb.example", true)]
    [InlineData("a/server.pem", "b.example",  false)]
    [InlineData("a/peer.pem",   "lb.example", true)]
    [InlineData("b/peer.pem",   "b.example",  true)]
    [InlineData("c/peer.pem",   "fd00::3",    true)]
    public void A_certificate_names_only_the_hosts_of_its_member(string file, string host, bool isNamed)
    {
        using var certificate = Sample.Pair(Sample.Initialized(Sample.Plan() with { ExtraHosts = [HostName.Parse("lb.example")] }).Text(file));

        Assert.Equal(isNamed, certificate.MatchesHostname(host, allowWildcards: false, allowCommonName: false));
    }

    [Fact]
    public void The_ports_and_hosts_reach_every_URL()
    {
        var disk = Sample.Initialized(Sample.Plan() with { ClientPort = 12379, PeerPort = 12380 });

        Assert.Contains("listen-client-urls: https://0.0.0.0:12379\nadvertise-client-urls: https://b.example:12379\n", disk.Text("b/etcd.yaml"), StringComparison.Ordinal);
        Assert.Contains("listen-peer-urls: https://[fd00::3]:12380\n", disk.Text("c/etcd.yaml"), StringComparison.Ordinal);
        Assert.Contains("\"a=https://10.0.0.1:12380,b=https://b.example:12380,c=https://[fd00::3]:12380\"", disk.Text("a/etcd.yaml"), StringComparison.Ordinal);
        Assert.Contains("ETCDCTL_ENDPOINTS='https://10.0.0.1:12379,https://b.example:12379,https://[fd00::3]:12379'\n", disk.Text("admin/env"), StringComparison.Ordinal);
    }

    [Fact]
    public void Special_characters_of_a_path_stay_text_in_the_unit()
    {
        var disk = Sample.Initialized(Sample.Plan() with { ConfigRoot = "/my \"etcd\" 100%/$HOME" });

        Assert.Contains("ExecStart=etcd \"--config-file=/my \\\"etcd\\\" 100%%/$$HOME/a/etcd.yaml\"\n", disk.Text("a/etcd.service"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a",                          "is not NAME=HOST")]
    [InlineData("=10.0.0.1",                  "cannot be a name")]
    [InlineData("../a=10.0.0.1",              "cannot be a name")]
    [InlineData("Admin=10.0.0.1",             "another folder has that name")]
    [InlineData("a=",                         "neither an IP address nor a DNS name")]
    [InlineData("a=10.0.1",                   "neither an IP address nor a DNS name")]
    [InlineData("a=010.0.0.1",                "neither an IP address nor a DNS name")]
    [InlineData("a=10.0.0.256",               "neither an IP address nor a DNS name")]
    [InlineData("a=-oProxyCommand",           "neither an IP address nor a DNS name")]
    [InlineData("a=fe80::1%eth0",             "neither an IP address nor a DNS name")]
    [InlineData("a=0.0.0.0",                  "under which the others reach")]
    [InlineData("a=https://h",                "not a URL")]
    [InlineData("a=h:2380",                   "leave out the port")]
    [InlineData("a=[::1]:2380",               "leave out the port")]
    [InlineData("a=bücher.example",           "ASCII form")]
    [InlineData("a=h1,A=h2",                  "two members are named a")]
    [InlineData("a=h,b=H.",                   "a and b have the same host h")]
    [InlineData("a=localhost,b=127.0.0.1",    "a and b have the same host")]
    [InlineData("a=127.0.0.1,b=10.0.0.2",     "other machines cannot reach a=127.0.0.1")]
    public void Members_that_could_not_run_are_refused_before_anything_is_written(string members, string reason)
    {
        var disk = new SimDisk();

        var refusal = Assert.Throws<SetupException>(() => ClusterInit.Run(disk, Sample.Root, Sample.Plan(members), Sample.Now, Sample.Year));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0, disk.Changes);
    }

    [Theory]
    [InlineData("b/notes")]
    [InlineData("admin")]
    [InlineData("ca/cluster.json")]
    [InlineData("data/a/member/snap/db")]
    public void Nothing_is_overwritten(string path)
    {
        var disk = new SimDisk();
        disk.Put(path, "mine");
        var changes = disk.Changes;

        Assert.Throws<SetupException>(() => ClusterInit.Run(disk, Sample.Root, Sample.Plan(), Sample.Now, Sample.Year));

        Assert.Equal(changes, disk.Changes);
    }

    [Fact]
    public void After_a_crash_at_any_step_a_second_run_finishes_and_keeps_other_files()
    {
        var start = new SimDisk();
        start.Put("notes", "mine");
        var plan = Sample.Plan("a=10.0.0.1");
        var expected = Sample.Initialized(plan).Files().Keys.Append("notes").Order(StringComparer.Ordinal).ToList();

        foreach (var disk in Sample.Crashes(start, one => ClusterInit.Run(one, Sample.Root, plan, Sample.Now, Sample.Year)))
        {
            if (disk.FileExists($"{Sample.Root}/.init-unfinished") || !disk.FileExists($"{Sample.Root}/ca/cluster.json"))
            {
                ClusterInit.Run(disk, Sample.Root, plan, Sample.Now, Sample.Year);
            }

            var files = disk.Files();
            Assert.Equal(expected, files.Keys);
            Assert.Equal("mine", files["notes"]);
            Sample.AssertAccepted(files, files);
        }
    }
}
