using Netcd.Base;
using Netcd.Raft.Messages;

namespace Netcd.Peer.Streams;

/// <summary>
/// Tracks the last large append on a stream. Raft repeats an append with each heartbeat until it is answered. A slow
/// link needs seconds for a megabyte, and copies would delay everything after them. Not thread safe.
/// </summary>
internal sealed class RepeatedAppend(TimeProvider time)
{
    private Term _term;
    private LogIndex _previous;
    private long _begin;
    private long _end;

    /// <summary>Whether this is a large append that is still being sent. A new one becomes the last one.</summary>
    public bool IsOnItsWay(Message append)
    {
        // Term and index identify only appends. All proposals have the same, and nobody repeats a proposal.
        if (append.Type != MessageType.App)
        {
            return false;
        }

        var now = time.GetTimestamp();
        if (_begin != 0 && append.Term == _term && append.Index == _previous
            && (_end == 0 || now - _end < (_end - _begin) / 2))
        {
            return true;
        }

        (_term, _previous, _begin, _end) = (append.Term, append.Index, now | 1, 0);
        return false;
    }

    /// <summary>
    /// Notes that the connection has accepted the append. Its last part is still in the buffers below, in proportion to
    /// the time that the whole append took.
    /// </summary>
    public void Sent(Message append)
    {
        if (append.Type == MessageType.App && append.Term == _term && append.Index == _previous)
        {
            _end = time.GetTimestamp() | 1;
        }
    }
}
