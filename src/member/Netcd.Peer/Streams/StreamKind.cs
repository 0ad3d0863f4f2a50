namespace Netcd.Peer.Streams;

/// <summary>The two streams that a member opens to each other one.</summary>
internal enum StreamKind
{
    /// <summary>All raft messages except snapshots; appends only while the other stream is not connected.</summary>
    Message = 0,

    /// <summary>Appends in a compact form (rafthttp's msgappv2).</summary>
    MsgApp = 1,
}
