using System.Runtime.InteropServices;
using Netcd.Base.Buffers;

namespace Netcd.Store.Watch.Events;

/// <summary>Adds up the lengths of waiting bodies. A body that many responses share counts once.</summary>
internal sealed class HeldBodies
{
    private readonly Dictionary<SharedBytes, int> _responses = [];

    public long Bytes { get; private set; }

    /// <summary>Returns true if the body was not held before.</summary>
    public bool Add(SharedBytes body)
    {
        if (CollectionsMarshal.GetValueRefOrAddDefault(_responses, body, out _)++ > 0)
        {
            return false;
        }

        Bytes += body.Length;
        return true;
    }

    /// <summary>Returns true if the body is no longer held.</summary>
    public bool Remove(SharedBytes body)
    {
        if (--CollectionsMarshal.GetValueRefOrNullRef(_responses, body) > 0)
        {
            return false;
        }

        _responses.Remove(body);
        Bytes -= body.Length;
        return true;
    }
}
