using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Backups;

/// <summary>
/// A backup that real age has the key of. It has a snapshot of revision 2, and one segment each for revisions 3 to 4,
/// 5 to 6 and 7 to 8. Revision N sets the key <c>k</c> to <c>secret-N</c>.
/// </summary>
public sealed class SmallBackup : IAsyncLifetime, IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    internal string Key => _directory.File("key");

    internal string OtherKey => _directory.File("other-key");

    public async Task InitializeAsync()
    {
        Assert.Equal("", (await ProcessRunner.RunAsync("age-keygen", ["-o", Key])).Success);
        Assert.Equal("", (await ProcessRunner.RunAsync("age-keygen", ["-o", OtherKey])).Success);
        var recipient = (await ProcessRunner.RunAsync("age-keygen", ["-y", Key])).Success.Trim();
        await using var server = await EtcdServer.StartAsync(ServerKind.Go, _directory.File("data"));
        using var client = new V3Client(server.ClientUrl);
        for (var revision = 2; revision <= 8; revision++)
        {
            await client.PutAsync("k", $"secret-{revision}");
            if (revision % 2 == 0)
            {
                var run = await new BackupPlace(_directory.File("backup")).OnceAsync(server.ClientUrl, $"--recipient={recipient}");
                Assert.Contains($"reaches revision {revision},", run.Success, StringComparison.Ordinal);
            }
        }
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _directory.Dispose();

    internal async Task<BackupPlace> CopyAsync(TemporaryDirectory target)
    {
        Assert.Equal("", (await ProcessRunner.RunAsync("cp", ["-r", _directory.File("backup"), target.Path])).Success);
        return new BackupPlace(target.File("backup"));
    }

    /// <summary>Returns the path of the only file that matches a pattern.</summary>
    internal static string Find(BackupPlace place, string pattern) =>
        Assert.Single(Directory.GetFiles(place.Location, pattern, SearchOption.AllDirectories));
}
