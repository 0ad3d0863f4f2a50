using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Bbolt.Walking;
using Netcd.Store.Checksums;

namespace Netcd.Store.Storage;

/// <summary>The part for the next start: the free pages, the seal, and the tag that names a checkpoint.</summary>
public sealed partial class Backend
{
    // Adding a record to the index takes as long as reading this many bytes from a disk.
    private const int RecordCostBytes = 256;

    // What every commit stores; zero for nothing. Guarded by the commit gate.
    private UInt128 _tag;
    private Seal? _seal;
    private bool _isStampNew;
    private long _recordCost;

    /// <summary>Whether the data is known to have been sound when its checksums were computed.</summary>
    public bool IsConfirmed => Volatile.Read(ref _seal)?.IsConfirmed == true;

    /// <summary><see cref="Seal.Appended"/>, with uncommitted records. Guarded by the write gate.</summary>
    internal RecordDigest Appended { get; private set; }

    /// <summary>The <see cref="CostOf"/> all records that were committed since opening.</summary>
    internal long RecordCost => Interlocked.Read(ref _recordCost);

    /// <summary>Estimates the work of a start that has to read records, in bytes.</summary>
    internal static long CostOf(long bytes, long records) => bytes + (records * RecordCostBytes);

    /// <summary>Sets <see cref="IsConfirmed"/>, which the next commit stores.</summary>
    public void Confirm()
    {
        lock (_commitGate)
        {
            if (_seal is { IsConfirmed: false } seal)
            {
                (_seal, _isStampNew) = (seal with { IsConfirmed = true }, true);
            }
        }
    }

    /// <summary>Returns the seal that the file has, whether or not it is right.</summary>
    internal Seal? ReadSeal()
    {
        lock (_commitGate)
        {
            return Seal.Read(_database);
        }
    }

    /// <summary>Takes the seal of the committed state. All later commits keep it up to date, and store it.</summary>
    internal void ContinueSeal(Seal seal)
    {
        lock (_commitGate)
        {
            Invariant.Check(_pending is null && _active.Revisions.Count == 0, $"a backend is sealed during writes");
            (_seal, Appended) = (seal, seal.Appended);
            ReplaceView(new BackendPages(_database, seal), frozen: null);
        }
    }

    /// <summary>Whether <see cref="DeleteLeftovers()"/> would delete a file.</summary>
    internal bool HasLeftovers() =>
        _disk.List(DirectoryOf(_path)).Any(static name => name.StartsWith(TemporaryPrefix, StringComparison.Ordinal));

    /// <inheritdoc cref="BboltDatabase.ReadTag"/>
    internal UInt128 ReadTag()
    {
        lock (_commitGate)
        {
            return _database.ReadTag();
        }
    }

    /// <inheritdoc cref="BboltDatabase.TakeFreePages"/>
    internal void TakeFreePages(PageWalk walk)
    {
        lock (_commitGate)
        {
            _database.TakeFreePages(walk);
            ReplaceView(new BackendPages(_database, _seal), _view.Frozen);
        }
    }

    /// <summary>Loads the free pages of a tagged file, and keeps its tag. False if they are damaged.</summary>
    internal bool TryContinueTag()
    {
        lock (_commitGate)
        {
            if (!_database.TryLoadFreePages())
            {
                return false;
            }

            _tag = _database.ReadTag();
            ReplaceView(new BackendPages(_database, _seal), _view.Frozen);
            return true;
        }
    }

    /// <summary>Commits all changes so far together with a tag, which later commits repeat.</summary>
    /// <exception cref="ObjectDisposedException">The backend is retired.</exception>
    internal void CommitTag(UInt128 tag)
    {
        lock (_commitGate)
        {
            ObjectDisposedException.ThrowIf(_retired, this);
            (_tag, _isStampNew) = (tag, true);
            CommitHeld();
        }
    }

    /// <summary>Lets the next commit erase the tag.</summary>
    internal void DropTag()
    {
        lock (_commitGate)
        {
            _tag = 0;
        }
    }

    /// <summary>Commits, and pins the result for <see cref="BboltDatabase.BeginAudit"/>.</summary>
    /// <exception cref="ObjectDisposedException">The backend is retired.</exception>
    internal (BackendView View, PageWalk Walk) BeginAudit(WalkOptions options)
    {
        lock (_commitGate)
        {
            CommitHeld();
            var walk = _database.BeginAudit(_view.Pages.Transaction, options);
            return (AcquireView(), walk);
        }
    }
}
