using System.Collections.Concurrent;
using Netcd.Backup.Age;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Backup.Stores;
using Netcd.Client;
using Netcd.Disk;
using Netcd.Live;
using Netcd.Offline;
using Netcd.Offline.Backups;
using Netcd.Offline.Continuous;
using Netcd.TestKit;

namespace Netcd.Recording.Tests;

/// <summary>A continuous backup in a temporary directory, which is recorded, verified and restored in this process.</summary>
internal sealed class RecordedPlace : IDisposable
{
    private static readonly OfflineTools Tools = new(RealDisk.Instance);

    private readonly TemporaryDirectory _directory = new();
    private readonly ConcurrentQueue<string> _log = new();

    public RecordedPlace() => Report = new RecorderReport(_log.Enqueue, Clock);

    public ShiftedClock Clock { get; init; } = new();

    public string Location => _directory.File("backup");

    public IReadOnlyList<AgeIdentity> Identities { get; set; } = [];

    /// <summary>The report of the last run.</summary>
    public RecorderReport Report { get; private set; }

    /// <summary>The log lines of all runs.</summary>
    public string Log => string.Concat(_log.Select(static line => line + '\n'));

    public string PathOf(object name) => $"{Location}/{name}";

    public Task OnceAsync(EtcdClient client, RecorderOptions? options = null) =>
        RunAsync(client, (options ?? new()) with { IsOnce = true }, CancellationToken.None);

    public async Task RunAsync(
        EtcdClient client, RecorderOptions options, CancellationToken stop, Func<IBackupStore, IBackupStore>? wrap = null)
    {
        Report = new RecorderReport(_log.Enqueue, Clock);
        options = options with { Recipients = [.. Identities.Select(static one => one.Recipient)] };
        using var store = BackupStores.Open(Location);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(TimeSpan.FromMinutes(2));
        await new Recorder(wrap?.Invoke(store) ?? store, client, url => new EndpointPages(url, null, static _ => null), options, Report, Clock)
            .RunAsync(limit.Token);
    }

    public Task<BackupArchive> OpenAsync() => BackupArchive.OpenAsync(Location, Identities, CancellationToken.None);

    public async Task<BackupCatalog> ListAsync()
    {
        using var archive = await OpenAsync();
        return archive.Catalog;
    }

    public async Task<BackupVerdict> VerifyAsync(bool restores = false)
    {
        using var archive = await OpenAsync();
        return await new BackupVerifier(Tools, archive) { Restores = restores }.RunAsync(CancellationToken.None);
    }

    public async Task<RestoredMoment> RestoreAsync(PointRequest? request = null, bool skipsHashes = false)
    {
        using var archive = await OpenAsync();
        using var target = new TemporaryDirectory();
        var point = await new PointFinder(archive).FindAsync(request ?? new(), CancellationToken.None);
        var options = new RestoreOptions { BackupPath = Location, DataDirectory = target.File("data"), SkipHashCheck = skipsHashes };
        var built = await new PointRestore(Tools, archive, point, options).RunAsync(CancellationToken.None);
        return RestoredMoment.Read(target.File("data/member/snap/db"), point, built);
    }

    /// <summary>Leaves only the fields in the head that early releases write.</summary>
    public void AgeHead(SnapshotName? snapshot = null)
    {
        var head = BackupHead.Parse(File.ReadAllBytes(PathOf(BackupHead.FileName)));
        File.WriteAllBytes(
            PathOf(BackupHead.FileName),
            new BackupHead
            {
                Format = 1,
                Writer = head.Writer,
                Snapshot = snapshot?.ToString() ?? head.Snapshot,
                Segment = head.Segment,
                Position = head.Position,
            }.Encode());
    }

    /// <summary>Waits until a condition holds.</summary>
    public async Task UntilAsync(Func<bool> condition)
    {
        for (var tries = 0; !condition(); tries++)
        {
            Assert.True(tries < 6000, Log);
            await Task.Delay(10);
        }
    }

    public void Dispose() => _directory.Dispose();
}
