using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Backups;

/// <summary>What a backup does when its own files change under it.</summary>
public sealed class LostFileTests : IAsyncLifetime, IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private EtcdServer _server = null!; // Set before each test.

    private BackupPlace Place => new(_directory.File("backup"));

    public async Task InitializeAsync() => _server = await EtcdServer.StartAsync(ServerKind.Netcd, _directory.File("data"));

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_writer_ends_when_another_has_replaced_its_lock()
    {
        await using var first = Place.Start(_server.ClientUrl);
        await first.CatchUpAsync();
        File.Delete($"{Place.Location}/lock");
        await OnceAsync("v");
        Assert.Equal(1, await first.Process.WaitForExitAsync());
        Assert.Matches("has taken over|lock was deleted", first.Process.Log);
        Assert.Equal("k\nv\n", (await Place.UtlAsync("get", "k")).Success);
    }

    [Fact]
    public async Task A_snapshot_that_vanishes_is_taken_again()
    {
        await using var backup = Place.Start(_server.ClientUrl);
        await backup.CatchUpAsync();
        File.Delete(SmallBackup.Find(Place, "full-*"));
        await backup.PassAsync("snapshot", DateTimeOffset.UtcNow);
        await backup.StopAsync();
        Assert.Contains("is missing", backup.Process.Log, StringComparison.Ordinal);
        Assert.Single(await Place.SpansAsync());
    }

    [Fact]
    public async Task A_segment_that_vanishes_leads_to_a_snapshot()
    {
        await using var backup = Place.Start(_server.ClientUrl, "--keep=10s");
        using var client = new V3Client(_server.ClientUrl);
        foreach (var value in new[] { "lost", "kept" })
        {
            await backup.CatchUpAsync();
            await client.PutAsync("k", value);
        }

        await backup.CatchUpAsync();
        File.Delete(SmallBackup.Find(Place, "changes-*-2-2-*"));
        await backup.PassAsync("snapshot", DateTimeOffset.UtcNow);
        await backup.StopAsync();
        Assert.Equal("k\nkept\n", (await Place.UtlAsync("get", "k")).Success);
    }

    [Fact]
    public async Task A_sound_snapshot_is_not_deleted_in_favour_of_a_damaged_one()
    {
        await OnceAsync("1");
        var sound = SmallBackup.Find(Place, "full-*");
        await new Etcdctl(_server.ClientUrl).OkAsync("role", "add", "leads-to-a-snapshot");
        await OnceAsync("2");

        // Another length would show at once, before any deletion.
        var damaged = Directory.GetFiles(Path.GetDirectoryName(sound)!, "full-*").Single(one => one != sound);
        await File.WriteAllBytesAsync(damaged, new byte[new FileInfo(damaged).Length]);
        await OnceAsync("3");
        var messages = await OnceAsync("4", "--keep=1ms");
        Assert.Contains("so the files before it are kept", messages, StringComparison.Ordinal);
        Assert.Contains("because the last one is lost", messages, StringComparison.Ordinal);
        Assert.Equal("k\n4\n", (await Place.UtlAsync("get", "k")).Success);
    }

    private async Task<string> OnceAsync(string value, params string[] flags)
    {
        using var client = new V3Client(_server.ClientUrl);
        await client.PutAsync("k", value);
        var run = await Place.OnceAsync(_server.ClientUrl, flags);
        Assert.NotEmpty(run.Success);
        return run.Error;
    }
}
