namespace Netcd.Conformance.Docs;

/// <summary>Tests <c>./run --demo</c>.</summary>
public sealed class DemoTests
{
    private const string Ready = "until ./run etcdctl endpoint health > /dev/null 2>&1; do sleep 0.1; done";

    [Fact]
    public async Task Each_suggested_command_works_and_changes_survive_a_restart()
    {
        await using var session = ShellSession.Start();
        async Task<string> RunAsync(string text) =>
            string.Join('\n', await session.RunAsync(new ShellCommand(1, text, [])));

        await RunAsync("rm -rf demo.etcd; ./run --demo 2> /tmp/hints &");
        var output = await RunAsync($"{Ready}; grep '^  ./run' /tmp/hints | bash -e; echo status $?");
        Assert.Contains("39: 38 Pending, 1 Running", output, StringComparison.Ordinal);
        Assert.Contains("2 keys can be restored. Nothing was written", output, StringComparison.Ordinal);
        Assert.EndsWith("\nstatus 0\n", output, StringComparison.Ordinal);

        await RunAsync("./run etcdctl put mine kept; kill $!; wait");
        await RunAsync("./run --log-level=info --demo &");
        Assert.Equal("mine\nkept\n", await RunAsync($"{Ready}; ./run etcdctl get mine"));
        Assert.Contains("leave out --data-dir", await RunAsync("./run --demo --data-dir=x"), StringComparison.Ordinal);
    }
}
