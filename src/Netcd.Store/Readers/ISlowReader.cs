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
    /// Keeps the reader's state until one of the other methods is called, even if the client disconnects. False if
    /// there is nothing left to read from it.
    /// </summary>
    bool TryHold();

    /// <summary>
    /// Copies the remaining data while the client continues reading, then reads from the copy and releases the state.
    /// If the copy cannot be written, returns false and changes nothing.
    /// </summary>
    bool TryMoveTo(ReaderCopy copy);

    /// <summary>Releases the state. The next read fails with <see cref="ReaderEndedException"/>.</summary>
    void End();

    /// <summary>Ends the hold without changing the reader.</summary>
    void LetGo();
}
