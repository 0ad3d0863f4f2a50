using Netcd.Conformance.Docs;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.MainJob;

/// <summary>Runs the README's commands without root, on the programs that <c>./run</c> itself builds or finds.</summary>
[Trait(TestGroup.Name, TestGroup.Core)]
public sealed class ReadmeExampleTests
{
    [Fact]
    public async Task The_example_prints_what_the_readme_shows()
    {
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder.File("run.sh"), "#!/bin/sh\nexec \"$CHECKOUT/run\" \"$@\"\n");
        ProgramFile.Install(folder.File("run.sh"), folder.File("run"));

        // The usual ports may belong to the user's own etcd.
        var client = $"http://127.0.0.1:{FreePorts.Take()}";
        await using var session = ShellSession.StartIn(folder.Path, new(StringComparer.Ordinal)
        {
            ["CHECKOUT"] = Fixtures.RepositoryRoot,
            ["NETCD_BIN"] = "",
            ["UseSharedCompilation"] = "false",
            ["MSBUILDDISABLENODEREUSE"] = "1",
            ["ETCD_LISTEN_CLIENT_URLS"] = client,
            ["ETCD_ADVERTISE_CLIENT_URLS"] = client,
            ["ETCD_LISTEN_PEER_URLS"] = $"http://127.0.0.1:{FreePorts.Take()}",
            ["ETCDCTL_ENDPOINTS"] = client,
        });

        // The README does not show the progress of the build.
        Assert.Contains("etcdctl version: ", string.Join('\n', await session.RunAsync(new(1, "./run etcdctl version", []))), StringComparison.Ordinal);
        await PageTests.AssertCommandsAsync(session, "README.md");

        Assert.Equal(
            ["hello", ""], await session.RunAsync(new(1, "wait; ./run etcdutl get greeting --from=default.etcd --print-value-only 2> utl.log", [])));
    }
}
