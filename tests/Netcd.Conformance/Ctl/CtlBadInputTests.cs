using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Conformance.Disks;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Ctl;

/// <summary>
/// Invalid certificates, full disks and unwritable targets cause a clear message, and existing files stay unchanged.
/// </summary>
public sealed class CtlBadInputTests
{
    private const string Good = "a snapshot of yesterday";

    [Fact]
    public async Task A_backup_overwrites_neither_the_database_of_a_member_nor_a_linked_file()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        string[] save = [$"--endpoints={server.ClientUrl}", "snapshot", "save"];
        var refused = await CtlTool.Netcd.RunAsync([.. save, directory.File("data/member/snap/db")]);
        Assert.Contains("is the database of a running member", refused.Error, StringComparison.Ordinal);

        await File.WriteAllTextAsync(directory.File("old.db"), Good);
        File.CreateSymbolicLink(directory.File("db.part"), directory.File("old.db"));
        Assert.Equal(0, (await CtlTool.Netcd.RunAsync([.. save, directory.File("db")])).ExitCode);
        Assert.Equal(Good, await File.ReadAllTextAsync(directory.File("old.db")));
    }

    [Fact]
    public async Task With_no_clobber_a_backup_replaces_no_file()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        var file = directory.File("s.db");
        string[] save = [$"--endpoints={server.ClientUrl}", "snapshot", "save", file];
        Assert.Equal(0, (await CtlTool.Netcd.RunAsync([.. save, "--no-clobber"])).ExitCode);
        await File.WriteAllTextAsync(file, Good);

        var refused = await CtlTool.Netcd.RunAsync([.. save, "--no-clobber"]);
        Assert.Equal(
            (5, $"Error: {file} exists, and nothing was saved: to save again, give that file another name first\n"),
            (refused.ExitCode, refused.Error));
        Assert.Equal(Good, await File.ReadAllTextAsync(file));
        Assert.Equal([file], Directory.GetFiles(directory.Path));

        Assert.Equal(0, (await CtlTool.Netcd.RunAsync(save)).ExitCode);
        Assert.NotEqual(Good, await File.ReadAllTextAsync(file));
    }

    [Theory]
    [InlineData("missing", "/nope", "Error: open /nope: no such file or directory\n")]
    [InlineData("directory", "/tmp", null)]
    [InlineData("no certificate", "/etc/hostname", "Error: tls: failed to find any PEM data in certificate input\n")]
    public async Task An_unreadable_certificate_is_reported_with_its_path(string what, string path, string? expected)
    {
        string[] arguments = ["--endpoints=127.0.0.1:1", $"--cert={path}", $"--key={path}", "get", "foo"];
        var wanted = await CtlTool.Go.RunAsync(arguments);
        var found = await CtlTool.Netcd.RunAsync(arguments);
        Assert.Equal(128, found.ExitCode);
        Assert.Equal(wanted.ExitCode, found.ExitCode);
        Assert.Equal(expected ?? wanted.Error, wanted.Error);
        Assert.StartsWith(wanted.Error.TrimEnd('\n'), found.Error, StringComparison.Ordinal);
        Assert.Contains(path, found.Error, StringComparison.Ordinal);
        Assert.NotEmpty(what);
    }

    [Theory]
    [InlineData("another's key", "Error: tls: private key does not match public key")]
    [InlineData("no key", "Error: tls: found a certificate rather than a key in the PEM for the private key")]
    public async Task A_key_that_does_not_match_the_certificate_is_reported(string what, string expected)
    {
        using var directory = new TemporaryDirectory();
        using var key = RSA.Create();
        using var other = RSA.Create();
        var request = new CertificateRequest("CN=c", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        await File.WriteAllTextAsync(directory.File("c.crt"), certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(
            directory.File("c.key"),
            what == "no key" ? certificate.ExportCertificatePem() : other.ExportPkcs8PrivateKeyPem());
        string[] arguments =
        [
            "--endpoints=127.0.0.1:1", $"--cert={directory.File("c.crt")}", $"--key={directory.File("c.key")}",
            "get", "foo",
        ];
        foreach (var tool in new[] { CtlTool.Go, CtlTool.Netcd })
        {
            var found = await tool.RunAsync(arguments);
            Assert.Equal(128, found.ExitCode);
            Assert.StartsWith(expected, found.Error, StringComparison.Ordinal);
            Assert.Equal(tool == CtlTool.Netcd, found.Error.Contains(directory.File("c.key"), StringComparison.Ordinal));
        }
    }

    /// <summary>The server only closes the connection, so nothing else can report the reason.</summary>
    [Fact]
    public async Task An_expired_certificate_is_reported_when_the_call_fails()
    {
        using var directory = new TemporaryDirectory();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=c", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        await File.WriteAllTextAsync(directory.File("c.crt"), certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(directory.File("c.key"), key.ExportPkcs8PrivateKeyPem());

        var found = await CtlTool.Netcd.RunAsync(
            [
                "--endpoints=https://127.0.0.1:1", $"--cert={directory.File("c.crt")}",
                $"--key={directory.File("c.key")}", "--command-timeout=1s", "get", "foo",
            ]);

        Assert.Equal(1, found.ExitCode);
        Assert.EndsWith(
            $"\nThe certificate in {directory.File("c.crt")} expired at 1970-01-02T00:00:00Z.\n"
            + "Error: context deadline exceeded\n",
            found.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_full_disk_leaves_the_existing_backup_unchanged()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        await using var disk = await SmallDisk.InMemoryAsync(directory.File("disk"), sizeBytes: 16 * 1024);
        var file = disk.File("s.db");
        await File.WriteAllTextAsync(file, Good);
        var saved = await CtlTool.Netcd.RunAsync([$"--endpoints={server.ClientUrl}", "snapshot", "save", file]);
        Assert.Equal(5, saved.ExitCode);
        Assert.EndsWith(
            $"Error: write {file}.part: no space left on device\n", saved.Error, StringComparison.Ordinal);
        Assert.Equal(Good, await File.ReadAllTextAsync(file));
        Assert.Equal([file], Directory.GetFiles(directory.File("disk")));
    }

    [Fact]
    public async Task The_file_size_limit_leaves_the_existing_backup_unchanged()
    {
        Programs.NeedNative(); // The .NET runtime keeps its compiled code in a file, and so does not start.
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        var file = directory.File("s.db");
        await File.WriteAllTextAsync(file, Good);

        // 16 KiB. The signal that the system sends in addition to the error has its default action.
        const string Limit = "ulimit -c 0; ulimit -f 16; exec env --default-signal=XFSZ";
        var saved = await ProcessRunner.RunAsync(
            "bash",
            [
                "-c",
                $"{Limit} '{CtlTool.Netcd.Path()}' --endpoints={server.ClientUrl} snapshot save '{file}'",
            ]);
        Assert.Equal(5, saved.ExitCode);
        Assert.EndsWith($"Error: write {file}.part: file too large\n", saved.Error, StringComparison.Ordinal);
        Assert.Equal(Good, await File.ReadAllTextAsync(file));
        Assert.Equal([file], Directory.GetFiles(directory.Path));
    }

    [Theory]
    [InlineData("save out > copy.db")]
    [InlineData("save out | cat > copy.db")]
    [InlineData("save pipe & cat pipe > copy.db; wait $!")]
    public async Task A_backup_can_be_written_to_a_pipe(string command)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        var script = $$"""
            set -eo pipefail
            cd '{{directory.Path}}'
            mkfifo pipe
            ln -s /proc/self/fd/1 out
            save() { '{{CtlTool.Netcd.Path()}}' --endpoints={{server.ClientUrl}} snapshot save "$1"; }
            {{command}}
            test -p pipe
            test -L out
            """;
        _ = (await ProcessRunner.RunAsync("bash", ["-c", script])).Success;
        var status = await ProcessRunner.RunAsync(Programs.GoEtcdutl, ["snapshot", "status", directory.File("copy.db")]);
        Assert.Equal(0, status.ExitCode);
    }

    [Fact]
    public async Task A_member_that_dies_leaves_the_existing_backup_unchanged()
    {
        using var directory = new TemporaryDirectory();
        var file = directory.File("s.db");
        await File.WriteAllTextAsync(file, Good);
        var saved = await CtlTool.Netcd.RunAsync(
            ["--endpoints=127.0.0.1:1", "--command-timeout=500ms", "snapshot", "save", file]);
        Assert.Equal(5, saved.ExitCode);
        Assert.EndsWith("Error: context deadline exceeded\n", saved.Error, StringComparison.Ordinal);
        Assert.Equal(Good, await File.ReadAllTextAsync(file));
        Assert.Equal([file], Directory.GetFiles(directory.Path));
    }

    [Fact]
    public async Task A_directory_as_target_is_rejected_before_the_backup_starts()
    {
        using var directory = new TemporaryDirectory();
        var saved = await CtlTool.Netcd.RunAsync(["--endpoints=127.0.0.1:1", "snapshot", "save", directory.Path]);
        Assert.Equal(
            (5, $"Error: {directory.Path} is a directory: name a file in it\n"), (saved.ExitCode, saved.Error));
    }

    [Fact]
    public async Task The_program_ends_silently_if_nobody_reads_its_output()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        var put = await CtlTool.Netcd.RunAsync(
            [$"--endpoints={server.ClientUrl}", "put", "big"], new string('x', 1_000_000));
        Assert.Equal("OK\n", put.Success);
        var start = new ProcessStartInfo("bash")
        {
            RedirectStandardError = true,
            ArgumentList =
            {
                "-c",
                $"'{CtlTool.Netcd.Path()}' --endpoints={server.ClientUrl} get big | head -c 10 > /dev/null; exit ${{PIPESTATUS[0]}}",
            },
        };
        using var process = Process.Start(start)!;
        var error = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.Equal("", error);
        Assert.Equal(141, process.ExitCode);
    }

    [Theory]
    [InlineData("put k <&-", 128, "Error: put command needs 1 argument and input from stdin or 2 arguments\n")]
    [InlineData("put k </",  128, "Error: put command needs 1 argument and input from stdin or 2 arguments\n")]
    [InlineData("txn <&-",   3,   "Error: EOF\n")]
    [InlineData("txn </",    3,   "Error: EOF\n")]
    [InlineData("version >&-", 0, "")]
    [InlineData("nosuch 2>&-", 1, "")]
    [InlineData("version <&- >&- 2>&-", 0, "")]
    public async Task Closed_and_unreadable_input_counts_as_empty(string line, int code, string error)
    {
        var start = new ProcessStartInfo("bash", ["-c", $"'{CtlTool.Netcd.Path()}' {line}"])
        {
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        Assert.Equal(error, await process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.Equal(code, process.ExitCode);
    }

    [Fact]
    public async Task Programs_that_share_a_redirected_file_append_to_it()
    {
        using var directory = new TemporaryDirectory();
        var file = directory.File("out");
        var line = $"{{ '{CtlTool.Netcd.Path()}' version; '{CtlTool.Netcd.Path()}' version; }} > '{file}'";
        (await ProcessRunner.RunAsync("bash", ["-c", line])).Success.ToString();
        var once = (await CtlTool.Netcd.RunAsync(["version"])).Success;
        Assert.Equal(once + once, await File.ReadAllTextAsync(file));
    }
}
