using System.Text;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Ctl;

/// <summary>Scripts and passwords on standard input, in the encodings that editors and shells use.</summary>
public sealed class CtlSavedInputTests
{
    private const string Script = "mod(\"k\") > \"0\"\n\nput k 'päss'\nget k\n\nput k first\nget k\n\n";

    public static TheoryData<string, byte[]> Scripts() => new()
    {
        { "as etcdctl needs it",  Encoding.UTF8.GetBytes(Script) },
        { "no last empty line",   Encoding.UTF8.GetBytes(Script.TrimEnd() + "\n") },
        { "no last line end",     Encoding.UTF8.GetBytes(Script.TrimEnd()) },
        { "Windows line ends",    Encoding.UTF8.GetBytes(Script.ReplaceLineEndings("\r\n")) },
        { "byte-order mark",      [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(Script)] },
        { "UTF-16",               [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Script)] },
        { "UTF-16 without mark",  Encoding.Unicode.GetBytes(Script) },
        { "UTF-16, big endian",   [.. Encoding.BigEndianUnicode.Preamble, .. Encoding.BigEndianUnicode.GetBytes(Script)] },
    };

    [Theory]
    [MemberData(nameof(Scripts))]
    public async Task A_transaction_script_works_in_every_encoding(string name, byte[] script)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Go, directory.File("data"));
        await File.WriteAllTextAsync(directory.File("plain"), Script);
        await File.WriteAllBytesAsync(directory.File("saved"), script);
        var expected = await RunAsync(CtlTool.Go, server, "txn", directory.File("plain"));
        Assert.Equal("FAILURE\n\nOK\n\nk\nfirst\n", expected.Success);
        expected = await RunAsync(CtlTool.Go, server, "txn", directory.File("plain"));
        Assert.Equal((name, expected), (name, await RunAsync(CtlTool.Netcd, server, "txn", directory.File("saved"))));
    }

    [Theory]
    [InlineData("mod(\"k\") = \"0\"\n\nput k v")]
    [InlineData("mod(\"k\") = \"0\"\n\nput k v\n\n")]
    [InlineData("\nput k v\n")]
    public async Task A_transaction_script_may_end_after_the_success_requests(string script)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        await File.WriteAllTextAsync(directory.File("script"), script);
        var result = await RunAsync(CtlTool.Netcd, server, "txn", directory.File("script"));
        Assert.Equal("SUCCESS\n\nOK\n", result.Success);
    }

    [Theory]
    [InlineData("")]
    [InlineData("mod(\"k\") = \"0\"")]
    [InlineData("mod(\"k\") = \"0\"\n")]
    [InlineData("mod(\"k\") = \"0\"\n\n")]
    public async Task Both_tools_reject_a_transaction_script_without_requests(string script)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        await File.WriteAllTextAsync(directory.File("script"), script);
        foreach (var tool in new[] { CtlTool.Go, CtlTool.Netcd })
        {
            var result = await RunAsync(tool, server, "txn", directory.File("script"));
            Assert.Equal((3, "Error: EOF\n"), (result.ExitCode, result.Error));
        }
    }

    [Theory]
    [InlineData("utf-8", "")]
    [InlineData("utf-8", "\r\n")]
    [InlineData("utf-16", "\n")]
    public async Task A_password_from_a_file_equals_a_typed_one(string encoding, string end)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        await File.WriteAllTextAsync(directory.File("password"), "secret" + end, Encoding.GetEncoding(encoding));
        var added = await RunAsync(
            CtlTool.Netcd, server, "user add root --interactive=false", directory.File("password"));
        Assert.Equal("User root created\n", added.Success);
        _ = (await RunAsync(CtlTool.Go, server, "user grant-role root root", "/dev/null")).Success;
        _ = (await RunAsync(CtlTool.Go, server, "auth enable", "/dev/null")).Success;
        _ = (await RunAsync(CtlTool.Go, server, "--user=root:secret get k", "/dev/null")).Success;
    }

    // A login counts as dialing, and on a busy machine its hash takes more than the usual two seconds.
    private static Task<ProcessResult> RunAsync(CtlTool tool, EtcdServer server, string command, string input) =>
        ProcessRunner.RunAsync(
            "bash", ["-c", $"'{tool.Path()}' --endpoints={server.ClientUrl} --dial-timeout=30s --command-timeout=30s {command} < '{input}'"]);
}
