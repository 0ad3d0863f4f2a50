using Netcd.Store.Storage;

namespace Netcd.Store.Readers;

/// <summary>
/// A reader that reads at the pace of a client. Until it has read everything, it keeps a state of the backend, whose
/// pages cannot be reused.
/// </summary>
internal interface ISlowReader
{
    /// <summary>The state that the reader keeps; null if it no longer keeps one. Thread safe.</summary>
    BackendView? View { get; }

    /// <summary>Number of bytes that the client has not received yet. Thread safe.</summary>
    long RemainingBytes { get; }

    /// <summary>Whether most of the file remains to be read, so that a copy takes as much space.</summary>
    bool IsWholeDatabase { get; }

    /// <summary>Whether the reader may fail if there is no room for a copy.</summary>
    bool MayEnd { get; }

    /// <summary>
    /// Keeps the reader's state until <see cref="MoveTo"/>, <see cref="End"/> or <see cref="LetGo"/>, even if the
    /// client disconnects. False if there is nothing left to read from it. The state is then released, because the
    /// rest of the answer may still wait for the client.
    /// </summary>
    bool TryHold();

    /// <summary>Begins to copy the data that remains now, while the client continues reading.</summary>
    void BeginCopy();

    /// <summary>Appends the next piece of that data to a copy. True if there is more.</summary>
    /// <exception cref="IOException">The copy cannot be written. The reader is unchanged.</exception>
    bool CopyPiece(ReaderCopy copy);

    /// <summary>Reads from the finished copy from now on, and releases the state.</summary>
    void MoveTo(ReaderCopy copy);

    /// <summary>Releases the state. The next read fails with <see cref="ReaderEndedException"/>.</summary>
    void End();

    /// <summary>Ends the hold without changing the reader.</summary>
    void LetGo();
}
