namespace Netcd.Grpc.Server.Calls;

/// <summary>
/// The memory of a connection's long requests that take no share of the queue of writes, and whose handlers have not
/// replied yet. A request counts also after its client has given up. Used only by the connection's owner.
/// </summary>
internal sealed class KeptRequests(long bytesMax)
{
    // The limits on open and on abandoned calls bound shorter ones.
    private const int ShortBytesMax = 1024;

    private Dictionary<int, int>? _lengths;
    private long _bytes;

    public bool LacksRoomFor(int bytes) => bytes > ShortBytesMax && _bytes >= bytesMax;

    public void Add(int streamId, int bytes)
    {
        if (bytes > ShortBytesMax)
        {
            (_lengths ??= []).Add(streamId, bytes);
            _bytes += bytes;
        }
    }

    /// <summary>Called for each reply of a handler.</summary>
    public void OnReplied(int streamId)
    {
        if (_bytes > 0 && _lengths is not null && _lengths.Remove(streamId, out var bytes))
        {
            _bytes -= bytes;
        }
    }
}
