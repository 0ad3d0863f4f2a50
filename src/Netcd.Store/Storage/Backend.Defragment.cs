using Netcd.Bbolt;

namespace Netcd.Store.Storage;

/// <summary>
/// Defragmentation: copies the file densely while reads and writes continue, including commits to the old file. Changes
/// made in the meantime are copied afterwards, in rounds; only the last and smallest round delays commits, and it does
/// not delay writers. The new file then takes the old one's name, and the old one is freed in small steps.
/// </summary>
public sealed partial class Backend
{
    // A round with fewer changes than this takes milliseconds, so the next one may be the last.
    private const int LastRoundRecordsMax = 10_000;

    // If writers are faster than the copying, there would always be another round.
    private const int RoundsMax = 5;

    // Held for a whole defragmentation. Never acquired inside the commit gate.
    private readonly Lock _defragmentGate = new();

    // The changes that commits make during a copy; null at other times. Guarded by the commit gate.
    private DefragmentChanges? _defragmentChanges;

    /// <summary>The old file of the last defragmentation, which may still be being freed.</summary>
    internal ReplacedDatabase? Replaced { get; private set; }

    /// <summary>
    /// Rewrites the file densely. This takes as long as copying it, so call it on a thread that may block. After a
    /// failure the old file stays in use, the temporary one is deleted, and the exception is rethrown.
    /// </summary>
    /// <exception cref="IOException">The disk failed or is full; nothing changed.</exception>
    /// <exception cref="ObjectDisposedException">The backend was retired before the end.</exception>
    public void Defragment()
    {
        lock (_defragmentGate)
        {
            // The temporary names of a retired backend belong to its successor.
            ThrowIfRetired();

            // The copy may need the space.
            Replaced?.Dispose();
            var temporary = TemporaryPath();
            BboltDatabase? copy = null;
            BboltDatabase? replaced = null;
            try
            {
                BackendCopy copier;
                var view = BeginDefragment();
                try
                {
                    copy = OpenDatabase(temporary);
                    copier = new BackendCopy(copy, ThrowIfRetired);
                    copier.CopyAll(view.Pages);
                }
                finally
                {
                    view.Release();
                }

                CatchUp(copier);
                replaced = SwapTo(copy, copier, temporary);
            }
            finally
            {
                if (replaced is null)
                {
                    AbandonDefragment(copy, temporary);
                }
            }

            // Views still open keep the old file's map.
            Replaced = new ReplacedDatabase(replaced);
        }
    }

    // For a retired backend, whose defragmentation ends after its current transaction.
    private void AwaitDefragment()
    {
        _defragmentGate.Enter();
        _defragmentGate.Exit();
    }

    private void ThrowIfRetired()
    {
        if (_retired)
        {
            throw new ObjectDisposedException(
                objectName: null, "the database was closed, or replaced with a snapshot, during the defragmentation");
        }
    }

    private BackendView BeginDefragment()
    {
        lock (_commitGate)
        {
            ThrowIfRetired();
            CommitHeld();
            _defragmentChanges = new DefragmentChanges();
            return AcquireView();
        }
    }

    private void CatchUp(BackendCopy copier)
    {
        for (var round = 0; round < RoundsMax; round++)
        {
            BackendView view;
            DefragmentChanges changes;
            lock (_commitGate)
            {
                ThrowIfRetired();
                CommitHeld();
                view = AcquireView();
                changes = _defragmentChanges!; // Set by BeginDefragment; only this thread clears it.
                _defragmentChanges = new DefragmentChanges();
            }

            try
            {
                var (changedKeys, deletes) = changes.Take();
                if (copier.CopyChanges(view.Pages, changedKeys, deletes) < LastRoundRecordsMax)
                {
                    return;
                }
            }
            finally
            {
                view.Release();
            }
        }
    }

    // Returns the replaced database, which the caller must dispose.
    private BboltDatabase SwapTo(BboltDatabase copy, BackendCopy copier, string temporary)
    {
        lock (_commitGate)
        {
            ThrowIfRetired();
            CommitHeld();
            var (changedKeys, deletes) = _defragmentChanges!.Take(); // Set until this method clears it.
            copier.CopyChanges(_view.Pages, changedKeys, deletes);
            _disk.Rename(temporary, _path);
            try
            {
                _disk.SyncDirectory(DirectoryOf(_path));
            }
            catch (Exception problem)
            {
                // It is unknown which of the two files a restart finds, and this process must not commit to the wrong
                // one.
                Fail(problem);
                throw;
            }

            var old = _database;
            _database = copy;
            _defragmentChanges = null;
            ReplaceView(new BackendPages(copy), frozen: null);
            return old;
        }
    }

    private void AbandonDefragment(BboltDatabase? copy, string temporary)
    {
        lock (_commitGate)
        {
            _defragmentChanges = null;
        }

        copy?.Dispose();
        try
        {
            if (_disk.FileExists(temporary))
            {
                _disk.DeleteFile(temporary);
            }
        }
        catch (IOException)
        {
            // Report the first failure. A file left behind is deleted when the backend is opened next.
        }
    }

    private string TemporaryPath()
    {
        var directory = DirectoryOf(_path);
        for (var number = 0; ; number++)
        {
            var path = $"{directory}/{TemporaryPrefix}.{number}";
            if (!_disk.FileExists(path))
            {
                return path;
            }
        }
    }
}
