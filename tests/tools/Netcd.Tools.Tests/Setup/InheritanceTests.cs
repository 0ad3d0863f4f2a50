using Netcd.Setup.Plans;
using Netcd.Setup.Rotating;
using Netcd.TestKit.Disk;

namespace Netcd.Setup.Tests;

public sealed class InheritanceTests
{
    private const string Three = "a=10.0.0.1,b=10.0.0.2,c=fd00::3";

    [Theory]
    [InlineData("quota-backend-bytes: 8 # of NAME",             "quota-backend-bytes: 8")]
    [InlineData("'auto-compaction-retention' : '1'",            "auto-compaction-retention: \"1\"")]
    [InlineData("log-level: info\nlog-level: >-\n  warn",       "log-level: \"warn\"")]
    [InlineData("cipher-suites:\n- A\n# no\n- B",               "cipher-suites: [A, B]")]
    [InlineData("x: &x {y: 1}\nz:\n  <<: *x",                   "z:\n  y: 1")]
    [InlineData("  allowed-cn: [member a, member b]",           "  client-cert-auth: true\n  allowed-cn: [\"member a\", \"member b\"]")]
    [InlineData("wal-dir: /wal/NAME",                           "wal-dir: \"/wal/d\"")]
    [InlineData("listen-metrics-urls: http://HOST:2381",        "listen-metrics-urls: \"http://10.0.0.4:2381\"")]
    [InlineData("listen-metrics-urls: http://127.0.0.1:2381",   "listen-metrics-urls: \"http://127.0.0.1:2381\"")]
    [InlineData("listen-client-urls: https://HOST:1,unix://s",  "listen-client-urls: \"https://10.0.0.4:1,unix://s\"")]
    [InlineData("distributed-tracing-address: 10.0.0.11:4317",  "distributed-tracing-address: \"10.0.0.11:4317\"")]
    public void A_shared_setting_is_carried_over(string edit, string expected)
    {
        foreach (var members in new[] { Three, "a=10.0.0.1" })
        {
            var disk = Edited(members, "etcd.yaml", text => text + edit);
            disk.Put("a/etcd.yaml", "\ufeff---\r\n" + disk.Text("a/etcd.yaml").ReplaceLineEndings("\r\n"));

            Add(disk);

            Assert.Contains($"\n{expected}\n", disk.Text("d/etcd.yaml"), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(Three,        "force-new-cluster: true",                "force-new-cluster is not carried over")]
    [InlineData(Three,        "wal-dir: /diskNAME",                     "a has \"/diska\"; b has \"/diskb\"")]
    [InlineData(Three,        "wal-dir: [",                             "b/etcd.yaml is missing or is not valid YAML")]
    [InlineData("a=10.0.0.1", "listen-metrics-urls: http://10.9.9.9:1", "listen-metrics-urls is not carried over")]
    public void Any_other_setting_is_named(string members, string edit, string expected)
    {
        var disk = Edited(members, "etcd.yaml", text => text + edit);

        Assert.Contains(expected, Add(disk), StringComparison.Ordinal);
        Assert.DoesNotContain(edit.Split(':')[0], disk.Text("d/etcd.yaml"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_with_a_DNS_name_listens_on_an_address()
    {
        var disk = Edited(Three, "etcd.yaml", text => text + "listen-client-http-urls: https://HOST:1");

        Add(disk, "d=d.example");

        Assert.Contains("http-urls: \"https://0.0.0.0:1\"", disk.Text("d/etcd.yaml"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcd.yaml")]
    [InlineData("etcd.service")]
    public void A_new_member_keeps_the_lines_for_marks_and_gets_no_marks_of_others(string file)
    {
        var disk = Edited(Three, file, text => string.Join('\n', text.Split('\n').Where(line => !line.Contains("marks", StringComparison.Ordinal))));
        Array.ForEach(["a", "b", "c"], name => disk.Put($"{name}/marks/v1-member-1", ""));

        Assert.Equal("", Add(disk));

        using var folder = new ClusterFolder(disk, Sample.Root, Sample.Now, null);
        Assert.Equal(Sample.Initialized(folder.Plan).Text($"d/{file}"), disk.Text($"d/{file}").Replace("state: existing", "state: new", StringComparison.Ordinal));
        Assert.DoesNotContain("d/marks/v1-member-1", disk.Files().Keys);
    }

    [Fact]
    public void Edited_commands_of_the_unit_keep_their_places()
    {
        var plan = Sample.Plan(Three);
        var (plain, disk) = (Sample.Initialized(plan), Sample.Initialized(plan));
        Array.ForEach(["a", "b", "c"], name => disk.Put($"{name}/etcd.service", Edit(disk.Text($"{name}/etcd.service"))));

        Assert.Equal("", Add(plain) + Add(disk));

        Assert.Equal(Edit(plain.Text("d/etcd.service")), disk.Text("d/etcd.service"));

        static string Edit(string unit) => unit.Replace(" etcd: ", " store: ", StringComparison.Ordinal);
    }

    [Fact]
    public void Equal_files_of_a_setting_are_copied_and_others_are_named()
    {
        var disk = Edited(Three, "etcd.yaml", text => text + "auth-token: jwt,pub-key=/etc/etcd/NAME/jwt.pub,priv-key=/keys/jwt");
        Array.ForEach(["a", "b", "c"], name => disk.Put($"{name}/jwt.pub", "key"));

        Assert.Equal("etcd.yaml: auth-token needs /keys/jwt on the member's machine", Add(disk));
        Assert.Equal("key", disk.Text("d/jwt.pub"));
    }

    [Fact]
    public void Shared_edits_of_the_unit_are_carried_over_and_others_are_named()
    {
        var disk = Edited(Three, "etcd.service", text => text
            .Replace("LimitNOFILE=65536", "LimitNOFILE = 9\r\nReadWritePaths=/wal/NAME \\\n  /log\nSlice=xNAME", StringComparison.Ordinal)
            .Replace("PrivateDevices=yes", "", StringComparison.Ordinal));

        var open = Add(disk);

        var lines = disk.Text("d/etcd.service").Split("[Install]")[0].Split('\n');
        Assert.All(["LimitNOFILE=9", "ReadWritePaths=/wal/d /log", "PrivateDevices=yes"], line => Assert.Contains(line, lines));
        Assert.All(["LimitNOFILE=65536", "Slice=xa"], line => Assert.DoesNotContain(line, lines));
        Assert.All(["Slice=xa of a", "PrivateDevices=yes"], text => Assert.Contains(text, open, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("peer-ca.crt", "d")]
    [InlineData("client-ca.crt", "d")]
    [InlineData("client-ca.crt", "clients/new")]
    public void A_CA_of_all_members_is_carried_over_and_outlasts_a_rotation(string file, string heir)
    {
        var (shared, single) = (Sample.Initialized().Text($"a/{file}"), Sample.Initialized().Text($"a/{file}"));
        var disk = Sample.Initialized();
        Array.ForEach(["a", "b", "c"], name => disk.Put($"{name}/{file}", disk.Text($"{name}/{file}") + shared + (name == "a" ? single : "")));

        Assert.EndsWith("it is only in a", Add(disk), StringComparison.Ordinal);
        using var folder = new ClusterFolder(disk, Sample.Root, Sample.Now, null);
        folder.AddClient("new");
        for (var step = 0; step < 3; step++)
        {
            new CaRotation(folder).Advance();
        }

        Assert.EndsWith(shared, disk.Text($"{heir}/{file}"), StringComparison.Ordinal);
        Assert.Equal(disk.Text($"b/{file}"), disk.Text($"{heir}/{file}"));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("d")]
    public void The_successor_of_the_only_member_inherits_after_a_crash_and_a_repeated_command(string name)
    {
        var start = Edited("a=10.0.0.1", "etcd.yaml", text => text + "listen-client-urls: https://HOST:1\nlisten-metrics-urls: http://HOST:2");

        foreach (var disk in Sample.Crashes(start, Replace))
        {
            Replace(disk);
            Replace(disk);
            Assert.All(["https://10.0.0.4:1\"", "http://10.0.0.4:2\""], url => Assert.Contains(url, disk.Text($"{name}/etcd.yaml"), StringComparison.Ordinal));
        }

        void Replace(SimDisk disk) => Add(disk, $"{name}=10.0.0.4", "a");
    }

    private static SimDisk Edited(string members, string file, Func<string, string> edit)
    {
        var plan = Sample.Plan(members);
        var disk = Sample.Initialized(plan);
        foreach (var (name, host) in plan.Members)
        {
            disk.Put($"{name}/{file}", edit(disk.Text($"{name}/{file}"))
                .Replace("NAME", name, StringComparison.Ordinal).Replace("HOST", host.InUrl, StringComparison.Ordinal));
        }

        return disk;
    }

    // Returns what the operator must check.
    private static string Add(SimDisk disk, string member = "d=10.0.0.4", string? replaced = null)
    {
        using var folder = new ClusterFolder(disk, Sample.Root, Sample.Now, null);
        folder.AddMember(MemberHost.Parse(member), replaced);
        return string.Join('\n', folder.Inherited.Open);
    }
}
