using System.Buffers.Binary;
using Netcd.Raft.Messages;
using Netcd.Raft.Quorum;

namespace Netcd.Raft.Reads;

/// <summary>
/// Read index requests that wait until a quorum has confirmed that this leader still leads. A leader has one queue for
/// its term; a change of term creates a new one.
/// </summary>
/// <remarks>
/// Each request has a position, counted from 1. Heartbeats contain the position of the newest request (8 bytes, little
/// endian), and followers return it. A position that a quorum has returned is confirmed, because every request up to it
/// was made before those heartbeats were sent. The requester's own context is never sent. A context that is used twice,
/// or an answer that a paused process reads late, therefore cannot confirm a newer read (upstream issue 397).
/// </remarks>
internal sealed class RaftReadQueue : IAckedIndexer
{
    private readonly Dictionary<MemberId, ulong> _acked = [];
    private readonly Queue<(Message Request, LogIndex Index)> _waiting = new();
    private ulong _confirmed;
    private byte[]? _context;

    /// <summary>Number of waiting requests.</summary>
    public int Count => _waiting.Count;

    /// <summary>Position of the newest request.</summary>
    private ulong Newest => _confirmed + (ulong)_waiting.Count;

    /// <summary>Adds a request, which is answered with the current commit index.</summary>
    public void Add(Message request, LogIndex committed)
    {
        _waiting.Enqueue((request, committed));
        _context = null;
    }

    /// <summary>
    /// Returns the context with which a heartbeat confirms all waiting requests; empty if there are none.
    /// </summary>
    public ReadOnlyMemory<byte> HeartbeatContext()
    {
        if (_waiting.Count == 0)
        {
            return default;
        }

        if (_context is null)
        {
            _context = new byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64LittleEndian(_context, Newest);
        }

        return _context;
    }

    /// <summary>Handles the context returned by a follower; one that was never sent is ignored.</summary>
    public void Acknowledge(MemberId from, ReadOnlySpan<byte> context)
    {
        if (context.Length != sizeof(ulong))
        {
            return;
        }

        var position = BinaryPrimitives.ReadUInt64LittleEndian(context);
        if (position <= Newest)
        {
            _acked[from] = Math.Max(position, _acked.GetValueOrDefault(from));
        }
    }

    /// <summary>Removes the next request that a quorum has confirmed; false if there is none.</summary>
    public bool TryTakeConfirmed(JointQuorum voters, out Message request, out LogIndex index)
    {
        if (_waiting.Count == 0 || voters.CommittedIndex(this) <= _confirmed)
        {
            request = null!; // The caller uses it only if this returns true.
            index = default;
            return false;
        }

        (request, index) = _waiting.Dequeue();
        _confirmed++;
        return true;
    }

    public bool TryGetAcked(MemberId id, out ulong index) => _acked.TryGetValue(id, out index);
}
