using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Disk.Background;
using Netcd.Server.Loops.Peers;
using Netcd.State.Directory.Files;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;

namespace Netcd.Server.Jobs.Damage;

/// <summary>A peer's database on its way into a file. All methods block on the disk.</summary>
internal sealed class FetchedDatabase(IDisk disk, DataLayout layout, DatabaseOffer offer) : IncomingSnapshot
{
    private PacedWriter? _writer;

    /// <summary>The hash of the file's keys, after <see cref="Complete"/>.</summary>
    internal KeyValueHash? Hash { get; private set; }

    /// <summary>Set if this member's own disk has failed.</summary>
    internal IOException? DiskFailure { get; private set; }

    private string Path => layout.Fetching;

    public override void Write(ReadOnlySpan<byte> bytes)
    {
        try
        {
            (_writer ??= new PacedWriter(disk.Open(Path, DiskOpenMode.Create))).Append(bytes);
        }
        catch (IOException failure)
        {
            DiskFailure = failure;
            throw;
        }
    }

    /// <exception cref="CorruptionException">The file is damaged, or not the offered one.</exception>
    public override void Complete()
    {
        if (_writer?.Length != offer.Bytes)
        {
            throw new CorruptionException(Path, "it is incomplete");
        }

        _writer.File.SyncData();
        Close();
        var index = BackendFile.Check(disk, Path);
        using var database = BboltDatabase.Open(disk, Path, new BboltOptions { ReadOnly = true, NoLock = true });
        using var state = database.BeginRead();
        Hash = FileHash.Read(state, revision: 0, out var hash) == StoreStatus.Ok
            && (index, hash.Revision, hash.CompactRevision) == (offer.Index, offer.Revision, offer.CompactRevision)
                ? hash
                : throw new CorruptionException(Path, "it is not the database that was announced");
    }

    /// <summary>Gives the file the name under which the next start installs it.</summary>
    internal void Keep()
    {
        disk.Rename(Path, layout.Fetched);
        disk.SyncDirectory(layout.Snapshots);
    }

    protected override void Dispose(bool disposing)
    {
        Close();
        if (disk.FileExists(Path))
        {
            disk.DeleteFile(Path);
        }
    }

    private void Close()
    {
        _writer?.File.Dispose();
        _writer = null;
    }
}
