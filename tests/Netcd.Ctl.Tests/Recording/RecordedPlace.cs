using System.Text;
using Netcd.Backup.Age;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Backup.Stores;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Ctl.Recording;
using Netcd.Ctl.Session;
using Netcd.Disk;
using Netcd.Offline;
using Netcd.Offline.Backups;
using Netcd.Offline.Continuous;
using Netcd.TestKit;

namespace Netcd.Ctl.Tests.Recording;

/// <summary>A continuous backup in a temporary directory, which is recorded, verified and restored in this process.</summary>
internal sealed class RecordedPlace : IDisposable
{
    private static readonly OfflineTools Tools = new(RealDisk.Instance);

    private readonly TemporaryDirectory _directory = new();
    private readonly MemoryStream _log = new();
    private readonly ProgramConsole _console;

    public RecordedPlace()
    {
        _console = new ProgramConsole(Stream.Null, Stream.Null, _log, new Dictionary<string, string>(StringComparer.Ordinal));
        Report = new RecorderReport(_console, Clock);
    }

    public ShiftedClock Clock { get; init; } = new();

    public string Location => _directory.File("backup");

    public IReadOnlyList<AgeIdentity> Identities { get; init; } = [];

    /// <summary>The report of the last run.</summary>
    public RecorderReport Report { get; private set; }

    /// <summary>The log lines of all runs.</summary>
    public string Log => Encoding.UTF8.GetString(_log.ToArray());

    public string PathOf(object name) => $"{Location}/{name}";

    public Task OnceAsync(EtcdClient client, RecorderOptions? options = null) =>
        RunAsync(client, (options ?? new()) with { IsOnce = true }, CancellationToken.None);

    public async Task RunAsync(
        EtcdClient client, RecorderOptions options, CancellationToken stop, Func<IBackupStore, IBackupStore>? wrap = null)
    {
        Report = new RecorderReport(_console, Clock);
        options = options with { Recipients = [.. Identities.Select(static one => one.Recipient)] };
        using var store = BackupStores.Open(Location);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(TimeSpan.FromMinutes(2));
        await new Recorder(wrap?.Invoke(store) ?? store, client, url => new EndpointPages(_console, url, null), options, Report, Clock)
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

    public void Dispose()
    {
        _console.Dispose();
        _log.Dispose();
        _directory.Dispose();
    }
}
