using Netcd.Conformance.Ctl;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Inspection;

/// <summary>Runs <c>etcdctl edit</c> with other programs as the editor.</summary>
public sealed class EditTests : IAsyncLifetime, IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private EtcdServer? _server;

    private string Url => _server!.ClientUrl; // Not null: a test begins after the server.

    public async Task InitializeAsync()
    {
        _server = await EtcdServer.StartAsync(ServerKind.Netcd, _directory.File("data"));
        await RunAsync("", "lease", "grant", "600");
    }

    public async Task DisposeAsync() => await _server!.DisposeAsync(); // Not null: it has started.

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Edited_text_is_stored_with_the_key_s_lease()
    {
        var lease = (await RunAsync("", "lease", "grant", "600")).Success.Split(' ')[1];
        await RunAsync("", "put", "k", "first\nsecond", $"--lease={lease}");

        var result = await RunAsync("stat -c %a \"$1\"; sed -i 's/second/last/'", "edit", "k");

        Assert.Equal("600\nOK\n", result.Success);
        Assert.Equal("first\nlast\n", (await RunAsync("", "get", "k", "--print-value-only")).Success);
        Assert.Contains("attached keys([k])", (await RunAsync("", "lease", "timetolive", lease, "--keys")).Success, StringComparison.Ordinal);
        Assert.Empty(Leftovers());
    }

    [Fact]
    public async Task Unchanged_text_writes_nothing()
    {
        await RunAsync("", "put", "k", "no end");
        Assert.Equal("no changes\n", (await RunAsync("sed -i '$a\\'", "edit", "k")).Success);
        Assert.Equal(
            "revision 2: created, 6 B\n  + no end\n", (await RunAsync("", "history", "k")).Success);
        Assert.Empty(Leftovers());
    }

    [Fact]
    public async Task Text_is_kept_if_the_key_was_changed_in_the_meantime()
    {
        await RunAsync("", "put", "k", "mine");
        var put = $"'{CtlTool.Netcd.Path()}' --endpoints={Url} put k theirs";

        var result = await RunAsync($"{put}; sed -i 's/mine/edited/'", "edit", "k");

        var file = Assert.Single(Leftovers());
        Assert.Equal(1, result.ExitCode);
        Assert.Equal(
            "Error: nothing was written, because somebody else changed the key in the meantime; "
            + $"your text is in {file}\n", result.Error);
        Assert.Equal("edited", await File.ReadAllTextAsync(file));
        Assert.Equal("k\ntheirs\n", (await RunAsync("", "get", "k")).Success);
    }

    [Theory]
    [InlineData("n", "hold")]
    [InlineData("y", "other")]
    public async Task At_a_terminal_a_change_of_finalizers_is_named_and_needs_an_answer(string answer, string stored)
    {
        const string Key = "/registry/configmaps/shop/x";
        await RunAsync("", "put", Key, """{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"x","namespace":"shop","uid":"u","finalizers":["hold"]}}""");
        var result = await ProcessRunner.RunAsync(
            "script", ["--quiet", "--command", $"TMPDIR={_directory.Path} EDITOR='sed -i s/hold/other/' '{CtlTool.Netcd.Path()}' --endpoints={Url} --command-timeout=60s edit {Key}", "/dev/null"],
            $"{answer}\n");
        Assert.Matches(@"(?s)kubectl edit is the safer way.*Warning: The edit removes the finalizer hold\..*\[y/N\]", result.Output);
        Assert.Contains($"[\"{stored}\"]", (await RunAsync("", "get", Key)).Success, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Signal_removes_the_file()
    {
        await RunAsync("", "put", "k", "v");
        var result = await RunAsync("kill -TERM $PPID; sleep 0.1; true", "edit", "k");
        Assert.Equal(143, result.ExitCode);
        Assert.Empty(Leftovers());
    }

    [Theory]
    [InlineData("false", "the editor failed (exit status 1): nothing was written")]
    [InlineData("no-such-editor", "the editor failed (exit status 127): nothing was written")]
    public async Task Editor_that_fails_writes_nothing(string editor, string error)
    {
        await RunAsync("", "put", "k", "v");
        var result = await RunAsync(editor, "edit", "k");
        Assert.Equal(1, result.ExitCode);
        Assert.EndsWith($"Error: {error}\n", result.Error, StringComparison.Ordinal);
        Assert.Empty(Leftovers());
    }

    private string[] Leftovers() => Directory.GetFiles(_directory.Path, "etcdctl-edit-*");

    private Task<ProcessResult> RunAsync(string editor, params string[] arguments) => CtlTool.Netcd.RunAsync(
        [$"--endpoints={Url}", .. arguments], "",
        [
            .. Etcdctl.PatientEnvironment.Select(one => (one.Key, one.Value)),
            ("EDITOR", editor), ("TMPDIR", _directory.Path),
        ]);
}
