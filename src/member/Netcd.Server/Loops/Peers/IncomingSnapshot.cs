using Netcd.Raft.Messages;

namespace Netcd.Server.Loops.Peers;

/// <summary>
/// The database of a snapshot that is being received: a temporary file below the member's snapshot directory. Used by
/// one request. Disposing it without <see cref="Complete"/> deletes the file. All methods block on the disk.
/// </summary>
public abstract class IncomingSnapshot : IDisposable
{
    /// <summary>Appends bytes. Throws <see cref="IOException"/> if the disk fails.</summary>
    public abstract void Write(ReadOnlySpan<byte> bytes);

    /// <summary>
    /// Syncs the file and gives it its name (index in 16 hex digits and <c>.snap.db</c>). The message for this snapshot
    /// may then be passed to raft.
    /// </summary>
    public abstract void Complete();

    /// <summary>
    /// After <see cref="Complete"/>, returns the message for raft. etcd 3.8 sends no members in it, so they are added
    /// from the database. Its voters are those that it lists.
    /// </summary>
    public virtual Message WithMembers(Message message) => message;

    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Deletes a file that was not completed.</summary>
    protected abstract void Dispose(bool disposing);
}
