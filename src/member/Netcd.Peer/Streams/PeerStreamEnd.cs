namespace Netcd.Peer.Streams;

/// <summary>How a dial ended, or the stream that it opened.</summary>
internal enum PeerStreamEnd
{
    /// <summary>The host refuses connections, because no process listens there.</summary>
    Refused = 0,

    /// <summary>The connection was lost, or the peer closed the stream: its process may be gone.</summary>
    Broken,

    /// <summary>The peer answered, but not with a stream.</summary>
    Declined,

    /// <summary>Any other reason: the peer is unreachable, did not answer in time, or sent invalid data.</summary>
    Failed,

    /// <summary>410: this member was permanently removed.</summary>
    Removed,
}
