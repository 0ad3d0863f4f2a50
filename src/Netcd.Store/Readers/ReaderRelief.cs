using Netcd.Store.Storage;

namespace Netcd.Store.Readers;

/// <summary>
/// Makes slow readers release the states that they keep. Their remaining data is copied; only if there is no room for
/// that does a reader end. Copying takes long, so it runs in parallel with commits.
/// </summary>
internal sealed class ReaderRelief(
    SlowReaders readers, Backend backend, List<ISlowReader> old, List<ISlowReader> inTheWay, int readerCount)
{
    // Each commit can add one state that a slow reader keeps. This many are released before the next commit shows how
    // much that has freed.
    private const int StatesMax = 4;

    private volatile bool _isStopped;

    public void Run()
    {
        old.ForEach(reader => Relieve(reader, isInTheWay: false));
        var states = new HashSet<BackendView>();
        foreach (var reader in inTheWay)
        {
            if (reader.View is { } view && (states.Count < StatesMax || states.Contains(view))
                && Relieve(reader, isInTheWay: true))
            {
                states.Add(view);
            }
        }
    }

    /// <summary>Ends the work after the current reader. Thread safe.</summary>
    public void Stop() => _isStopped = true;

    // False if the reader keeps its state.
    private bool Relieve(ISlowReader reader, bool isInTheWay)
    {
        if (_isStopped || !readers.TryHold(reader))
        {
            return false;
        }

        var bytes = reader.RemainingBytes;
        var isWorthIt = !isInTheWay || KeepsMuch(reader);
        if (isWorthIt
            && (TryMove(reader, readers.Copies.TryMakeInMemory(bytes))
                || (isInTheWay && TryMove(reader, readers.Copies.TryMakeOnDisk(backend.ScratchFiles, bytes)))))
        {
            return true;
        }

        if (isInTheWay && isWorthIt && reader.MayEnd)
        {
            reader.End();
            return true;
        }

        reader.LetGo();
        return false;
    }

    private static bool TryMove(ISlowReader reader, ReaderCopy? copy)
    {
        if (copy is null)
        {
            return false;
        }

        if (reader.TryMoveTo(copy))
        {
            return true;
        }

        copy.Dispose();
        return false;
    }

    // A database image may be what takes the space. Nothing is gained then from a list that began long after it.
    private bool KeepsMuch(ISlowReader reader) =>
        reader.View is { } view
        && (view.IsOfReplacedFile
            || (SlowReaders.AreInTheWay(backend)
                && backend.HeldBytesOf(view) >= backend.HeldBytes / (2 * readerCount)));
}
