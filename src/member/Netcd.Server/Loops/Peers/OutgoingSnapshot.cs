using Netcd.Raft.Messages;
using Netcd.Store.Storage;

namespace Netcd.Server.Loops.Peers;

/// <summary>
/// A snapshot on its way to a follower: the raft message, whose data is the membership in v2 form, and the database at
/// the same applied index. Pins pages of the database until it is disposed.
/// </summary>
public sealed class OutgoingSnapshot(Message message, DatabaseImage database) : IDisposable
{
    /// <summary>The MsgSnap, with its receiver in <see cref="Message.To"/>.</summary>
    public Message Message { get; } = message;

    /// <summary>The database, which is read in pieces while it is sent and is never completely in memory.</summary>
    public DatabaseImage Database { get; } = database;

    public void Dispose() => Database.Dispose();
}
