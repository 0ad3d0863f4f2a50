using System.Runtime.InteropServices;
using Google.Protobuf;

namespace Netcd.Api.Inner;

/// <summary>
/// For each name of a lock or an election, the key of this member's latest call, while that call waits. It is only a
/// guess at a key ahead of the next call, which spares that call a search of the whole queue. Thread safe.
/// </summary>
/// <remarks>
/// A call waits for that key only if a read shows that it is older. The search follows when it is gone.
/// </remarks>
internal sealed class QueueTails
{
    private readonly Dictionary<ByteString, ByteString> _tails = [];

    /// <summary>Makes a key the tail, and returns the previous one; null if there is no other.</summary>
    public ByteString? Join(ByteString name, ByteString key)
    {
        lock (_tails)
        {
            ref var tail = ref CollectionsMarshal.GetValueRefOrAddDefault(_tails, name, out _);
            var previous = tail;
            tail = key;
            return previous == key ? null : previous;
        }
    }

    public void Leave(ByteString name, ByteString key)
    {
        lock (_tails)
        {
            if (_tails.GetValueOrDefault(name) == key)
            {
                _tails.Remove(name);
            }
        }
    }
}
