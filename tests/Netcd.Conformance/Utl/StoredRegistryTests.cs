using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Utl;

/// <summary>
/// <c>k8s</c> and <c>du</c> show the same from a running member, from its files after it has stopped, and from a backup.
/// </summary>
public sealed partial class StoredRegistryTests
{
    // The API server's leases expire while a member runs, which deletes keys. So read an earlier revision.
    private const string Revision = "--rev=269";

    private static readonly string[][] Commands =
    [
        ["k8s", "tour", Revision],
        ["k8s", "get", "pods", "-A", "--output=wide", Revision],
        ["k8s", "get", "nodes", "--output=yaml", Revision],
        ["k8s", "top", Revision],
        ["k8s", "check", Revision],
        ["k8s", "audit-secrets", Revision],

        // This command reads the newest revision, so it gets a prefix without leases.
        ["du", "/registry/c"],
    ];

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task Registry_of_a_real_cluster_looks_the_same_from_a_member_its_files_and_a_backup(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        List<string> served;
        await using (var server = await RegistryServer.StartAsync(kind, directory))
        {
            served = await ShowAsync(Programs.NetcdCtl, "--endpoints=", server.ClientUrl);
            await server.StopAsync();
        }

        Assert.Equal(served, await ShowAsync(Programs.NetcdUtl, "--from=", directory.File($"data-{kind}")));
        Assert.Equal(served, await ShowAsync(Programs.NetcdUtl, "--from=", Fixtures.Path("kube-registry.snap.gz")));
    }

    private static async Task<List<string>> ShowAsync(string program, string flag, string store)
    {
        var answers = new List<string>();
        foreach (var command in Commands)
        {
            var answer = await ProcessRunner.RunAsync(
                program, [.. command, flag + store], environment: Etcdctl.PatientEnvironment);
            answers.Add(
                DatabaseSize().Replace(answer.Success.Replace(store, "(store)", StringComparison.Ordinal), ""));
        }

        return answers;
    }

    // The size of the file, and shares of it, differ between the programs.
    [GeneratedRegex("; the database file has .*|[0-9.]+% +")]
    private static partial Regex DatabaseSize();
}
