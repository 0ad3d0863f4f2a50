using System.Security.Cryptography.X509Certificates;
using Netcd.Setup.Plans;
using Netcd.Setup.Rotating;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Setup.Tests;

public sealed class ClusterFolderTests
{
    private static readonly Dictionary<string, Action<ClusterFolder>> Changes = new(StringComparer.Ordinal)
    {
        ["renew"] = folder => folder.Renew([]),
        ["add-client"] = folder => folder.AddClient("new"),
        ["add-nameless"] = folder => folder.AddClient("new", hasCommonName: false),
        ["add-member"] = folder => folder.AddMember(MemberHost.Parse("d=10.0.0.4"), null),
        ["replace"] = folder => folder.AddMember(MemberHost.Parse("d=10.0.0.4"), "a"),
        ["move"] = folder => folder.AddMember(MemberHost.Parse("a=10.0.0.4"), "a"),
        ["rotate"] = folder => new CaRotation(folder).Advance(),
    };

    [Fact]
    public void Renewal_keeps_names_hosts_CAs_and_settings_and_changes_all_keys()
    {
        var disk = Sample.Initialized(Sample.Plan() with { ExtraHosts = [HostName.Parse("lb.example")] });
        Change(disk, folder => folder.AddClient("apiserver"));
        var before = disk.Files();
        var later = Sample.Now.AddYears(2);

        Change(disk, folder => folder.Renew([]), later);

        var after = disk.Files();
        Sample.AssertAccepted(before, after, later);
        Assert.Equal(before.Keys, after.Keys);
        Assert.Equal(8, before.Count(file => after[file.Key] != file.Value));
        foreach (var path in before.Keys.Where(path => after[path] != before[path]))
        {
            using X509Certificate2 old = Sample.Pair(before[path]), renewed = Sample.Pair(after[path]);
            Assert.Equal(old.Subject, renewed.Subject);
            Assert.Equal(old.Extensions["2.5.29.17"]?.RawData, renewed.Extensions["2.5.29.17"]?.RawData);
            Assert.NotEqual(old.GetPublicKey(), renewed.GetPublicKey());
        }
    }

    [Theory]
    [InlineData("renew")]
    [InlineData("rotate rotate rotate")]
    public void A_client_without_a_common_name_gets_none_later_even_if_its_certificate_is_damaged(string changes)
    {
        var disk = Sample.Initialized();
        Change(disk, Changes["add-nameless"]);
        Assert.Equal("OU=new", Subject(disk));
        disk.Put("clients/new/client.pem", "damaged");

        Array.ForEach(changes.Split(' '), name => Change(disk, Changes[name]));

        Assert.Equal("OU=new", Subject(disk));
        Assert.True(Sample.Trusts(disk.Text("a/client-ca.crt"), disk.Text("clients/new/client.pem")));
        Change(disk, folder => Assert.Equal([("root", true), ("new", false)], folder.Clients.Select(one => (one.User, one.HasCommonName))));
    }

    [Theory]
    [InlineData("add-client", "add-nameless", "OU=new")]
    [InlineData("add-nameless", "add-client", "CN=new")]
    public void A_client_changes_its_kind_only_when_its_certificate_is_gone(string first, string second, string subject)
    {
        var disk = Sample.Initialized();
        Change(disk, Changes[first]);
        var before = disk.Files();
        Assert.Contains("the other kind", Assert.Throws<SetupException>(() => Change(disk, Changes[second])).Message, StringComparison.Ordinal);
        Assert.Equal(before, disk.Files());

        disk.DeleteFile($"{Sample.Root}/clients/new/client.pem");
        Change(disk, Changes[second]);
        Change(disk, Changes["renew"]);

        Assert.Equal(subject, Subject(disk));
    }

    [Fact]
    public void Renewal_of_some_changes_only_them()
    {
        var disk = Sample.Initialized();
        var before = disk.Files();

        Change(disk, folder => folder.Renew(["b", "admin"]));

        Assert.Equal(["admin/client.pem", "b/peer.pem", "b/server.pem"], disk.Files().Except(before).Select(file => file.Key));
    }

    [Fact]
    public void No_certificate_outlasts_its_CA_and_an_expired_CA_can_be_replaced()
    {
        var disk = Sample.Initialized();
        Change(disk, folder => folder.Renew([]), Sample.Now.AddYears(10).AddDays(-1));
        using var last = Sample.Pair(disk.Text("a/peer.pem"));
        Assert.Equal(Sample.Now.AddYears(10).UtcDateTime, last.NotAfter.ToUniversalTime());

        var late = Sample.Now.AddYears(11);
        Assert.Contains("expired on 2040-01-01", Assert.Throws<SetupException>(() => Change(disk, Changes["renew"], late)).Message, StringComparison.Ordinal);
        for (var step = 0; step < 3; step++)
        {
            Change(disk, Changes["rotate"], late);
        }

        Sample.AssertAccepted(disk.Files(), disk.Files(), late);
    }

    [Fact]
    public void The_files_of_two_steps_in_a_row_accept_each_other_and_the_old_CAs_end()
    {
        var disk = Sample.Initialized();
        var first = disk.Files();
        for (var step = 1; step <= 3; step++)
        {
            var before = disk.Files();
            Change(disk, Changes["rotate"]);
            Change(disk, folder => folder.AddClient($"client{step}"));
            Change(disk, folder => folder.AddMember(MemberHost.Parse($"m{step}=10.0.1.{step}"), null));
            Sample.AssertAccepted(before, disk.Files());
            Sample.AssertAccepted(disk.Files(), before);
        }

        Assert.Equal(["ca/client-2.pem", "ca/cluster.json", "ca/peer-2.pem"], disk.Files("ca").Keys);
        Assert.False(Sample.Trusts(disk.Text("a/client-ca.crt"), first["admin/client.pem"]));
        Assert.False(Sample.Trusts(disk.Text("a/peer-ca.crt"), first["b/peer.pem"]));
    }

    [Theory]
    [InlineData("renew", 0)]
    [InlineData("add-client", 0)]
    [InlineData("add-nameless", 0)]
    [InlineData("add-member", 0)]
    [InlineData("replace", 0)]
    [InlineData("move", 0)]
    [InlineData("rotate", 0)]
    [InlineData("rotate", 1)]
    [InlineData("rotate", 2)]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public void A_crash_at_any_step_leaves_whole_pairs_and_a_second_run_finishes(string name, int rotated)
    {
        var start = Sample.Initialized(Sample.Plan("a=10.0.0.1"));
        for (var step = 0; step < rotated; step++)
        {
            Change(start, Changes["rotate"]);
        }

        var done = start.Kill();
        Change(done, Changes[name]);
        foreach (var disk in Sample.Crashes(start, one => Change(one, Changes[name])))
        {
            Sample.AssertAccepted(disk.Files(), disk.Files());
            if (name == "renew" || !Outline(disk).SequenceEqual(Outline(done)))
            {
                Change(disk, Changes[name]);
            }

            Assert.Equal(Outline(done), Outline(disk));
            Sample.AssertAccepted(start.Files(), disk.Files());
        }

        static IEnumerable<string> Outline(SimDisk disk) =>
            disk.Files().Select(file => file.Value.StartsWith("-----", StringComparison.Ordinal) ? file.Key : file.Key + file.Value);
    }

    [Theory]
    [InlineData("ca/peer-1.pem",   "",               "the CA in ca/peer-1.pem cannot be used")]
    [InlineData("ca/peer-1.pem",   "other key",      "private key does not match")]
    [InlineData("ca/peer-1.pem",   "leaf",           "cannot make a valid certificate")]
    [InlineData("ca/cluster.json", "{",              "cannot be used")]
    [InlineData("ca/cluster.json", "[]",             "cannot be used")]
    [InlineData("ca/cluster.json", "{\"format\":1}", "\"members\" is missing")]
    [InlineData("ca/cluster.json", "{\"format\":2}", "it has format 2")]
    public void A_damaged_folder_is_refused_and_stays_as_it_is(string path, string damage, string reason)
    {
        var disk = Sample.Initialized();
        disk.Put(path, damage switch
        {
            "other key" => disk.Text("a/peer-ca.crt") + disk.Text("a/peer.pem").Split("END CERTIFICATE-----")[1],
            "leaf" => disk.Text("a/peer.pem"),
            _ => damage,
        });
        var before = disk.Files();

        Assert.Contains(reason, Assert.Throws<SetupException>(() => Change(disk, Changes["renew"])).Message, StringComparison.Ordinal);

        Assert.Equal(before, disk.Files());
    }

    [Fact]
    public void A_disk_that_fills_up_changes_no_file()
    {
        var disk = Sample.Initialized();
        var before = disk.Files();
        disk.FailCall(SimCall.Write, 9, 28);

        Assert.ThrowsAny<IOException>(() => Change(disk, Changes["renew"]));

        Assert.Equal(before, disk.Files());
    }

    [Fact]
    public void A_second_command_is_refused_while_the_first_runs()
    {
        var disk = Sample.Initialized();

        Change(disk, _ => Assert.Contains("another command", Assert.Throws<SetupException>(() => Change(disk, Changes["renew"])).Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("b=10.0.0.9", null, "is a member already")]
    [InlineData("b=10.0.0.9", "a",  "is a member already")]
    [InlineData("d=10.0.0.1", null, "a and d have the same host")]
    [InlineData("a=10.0.0.1", "x",  "no member is named \"x\"")]
    [InlineData("d=10.0.0.9", "x",  "no member is named \"x\"")]
    public void A_member_that_does_not_fit_is_refused(string member, string? replaced, string reason)
    {
        var disk = Sample.Initialized();
        var before = disk.Files();

        var refusal = Assert.Throws<SetupException>(() => Change(disk, folder => folder.AddMember(MemberHost.Parse(member), replaced)));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, disk.Files());
    }

    [Fact]
    public void A_moved_member_keeps_the_edits_of_its_configuration()
    {
        var disk = Sample.Initialized(Sample.Plan("a=10.0.0.1,b=10.0.0.2"));
        disk.Put("a/etcd.yaml", "\ufeffquota-backend-bytes: 8\r\n'initial-cluster' : >-\r\n  a=x,\r\n\r\n  b=y\r\n# mine\r\nx:\r\n  initial-cluster: 1\r\n");

        Change(disk, Changes["move"]);

        Assert.Equal(
            """
            quota-backend-bytes: 8
            initial-cluster: "b=https://10.0.0.2:2380,a=https://10.0.0.4:2380"

            # mine
            x:
              initial-cluster: 1
            listen-client-urls: https://10.0.0.4:2379
            advertise-client-urls: https://10.0.0.4:2379
            listen-peer-urls: https://10.0.0.4:2380
            initial-advertise-peer-urls: https://10.0.0.4:2380
            initial-cluster-state: existing

            """,
            disk.Text("a/etcd.yaml"));
        Assert.Contains("ENDPOINTS=https://10.0.0.2:2379,https://10.0.0.4:2379\nexport", disk.Text("admin/env"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_CA_that_the_operator_has_added_outlasts_renewals_and_rotations()
    {
        var (disk, other) = (Sample.Initialized(), Sample.Initialized());
        disk.Put("a/client-ca.crt", disk.Text("a/client-ca.crt") + other.Text("a/client-ca.crt"));

        Array.ForEach(["renew", "rotate", "rotate", "rotate"], name => Change(disk, Changes[name]));

        Assert.Equal(disk.Text("b/client-ca.crt") + other.Text("a/client-ca.crt"), disk.Text("a/client-ca.crt"));
    }

    [Fact]
    public void The_only_member_stays_reachable_while_it_is_replaced_and_keeps_the_files_that_it_runs_on()
    {
        var disk = Sample.Initialized(Sample.Plan("a=127.0.0.1"));

        Assert.Throws<SetupException>(() => Change(disk, folder => folder.AddMember(MemberHost.Parse("a=127.0.0.2"), "a")));
        Change(disk, folder => folder.AddMember(MemberHost.Parse("b=127.0.0.2"), "a"));

        Assert.Contains("=https://127.0.0.1:2379,https://127.0.0.2:2379\n", disk.Text("admin/env"), StringComparison.Ordinal);
    }

    // Released folders must keep opening.
    [Fact]
    public void A_plan_of_format_1_is_read()
    {
        var disk = Sample.Initialized();
        disk.Put("ca/cluster.json", """
            {"format": 1, "members": ["a=10.0.0.1", "c=fd00::3"], "extra-hosts": ["lb.example"], "client-port": 1, "peer-port": 2,
             "config-root": "/c", "data-root": "/d", "token": "t", "generation": 4, "rotation": 2}
            """);

        Change(disk, folder => Assert.Equal(
            ("a=https://10.0.0.1:2,c=https://[fd00::3]:2", "lb.example", 1, "/c", "/d", "t", 4, RotationStep.Reissue),
            (folder.Plan.InitialCluster, folder.Plan.ExtraHosts.Single().Text, folder.Plan.ClientPort, folder.Plan.ConfigRoot, folder.Plan.DataRoot,
                folder.Plan.Token, folder.Plan.Generation, folder.Plan.Rotation)));
    }

    [Fact]
    public void The_optional_fields_of_format_1_are_read()
    {
        var disk = Sample.Initialized();
        disk.Put("ca/cluster.json", """
            {"format": 1, "members": ["a=10.0.0.1"], "extra-hosts": [], "client-port": 1, "peer-port": 2, "config-root": "/c",
             "data-root": "/d", "token": "t", "generation": 1, "rotation": 0, "former-members": ["b=10.0.0.2"], "days": 90}
            """);

        Change(disk, folder => Assert.Equal((90, "b=10.0.0.2"), (folder.Plan.Days, folder.Plan.FormerMembers.Single().ToString())));
    }

    [Theory]
    [InlineData(30, true)]
    [InlineData(30, false)]
    [InlineData(3000, false)]
    public void The_validity_of_init_outlasts_one_renewal_with_another(int days, bool isRecorded)
    {
        var disk = new SimDisk();
        ClusterInit.Run(disk, Sample.Root, Sample.Plan(), Sample.Now, TimeSpan.FromDays(days));
        disk.Put("ca/cluster.json", disk.Text("ca/cluster.json").Replace("days", isRecorded ? "days" : "unknown", StringComparison.Ordinal));
        disk.Put("a/peer.pem", "damaged");
        Change(disk, Changes["renew"]);

        foreach (var name in "renew add-client add-member rotate rotate".Split(' '))
        {
            using var folder = new ClusterFolder(disk, Sample.Root, Sample.Now, null);
            Changes[name](folder);
            foreach (var (_, text) in disk.Files().Where(file => Path.GetFileName(file.Key) is "peer.pem" or "server.pem" or "client.pem"))
            {
                using var pair = Sample.Pair(text);
                Assert.Equal(Sample.Now.AddDays(days).UtcDateTime, pair.NotAfter.ToUniversalTime());
            }
        }
    }

    private static string Subject(SimDisk disk)
    {
        using var pair = Sample.Pair(disk.Text("clients/new/client.pem"));
        return pair.Subject;
    }

    private static void Change(SimDisk disk, Action<ClusterFolder> change, DateTimeOffset? now = null)
    {
        using var folder = new ClusterFolder(disk, Sample.Root, now ?? Sample.Now, Sample.Year);
        change(folder);
    }
}
