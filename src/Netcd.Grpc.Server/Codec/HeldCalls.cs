using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>A queue of requests. One that is canceled or expires leaves it at once, and frees its message.</summary>
internal sealed class HeldCalls
{
    private readonly LinkedList<HeldCall> _calls = [];

    public int Count => _calls.Count;

    public void Add(Http2Stream stream, GrpcUnaryCall call, ReadOnlySpan<byte> message) =>
        call.Place = _calls.AddLast(new HeldCall(stream, call, message.ToArray()));

    public HeldCall? Take() => _calls.First is { } first ? Remove(first.Value.Call) : null;

    /// <summary>Returns null if the call is not in this queue.</summary>
    public HeldCall? Remove(GrpcUnaryCall call)
    {
        if (call.Place is not { } place || place.List != _calls)
        {
            return null;
        }

        _calls.Remove(place);
        call.Place = null;
        return place.Value;
    }
}
