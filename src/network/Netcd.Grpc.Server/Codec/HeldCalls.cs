using System.Runtime.CompilerServices;
using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>A queue of requests. One that is canceled or expires leaves it at once, and frees its message.</summary>
/// <remarks>
/// Every frame asks whether the queue is empty. With many connections, each further object on the way is a cache miss.
/// So this is a struct, whose field must not be read-only.
/// </remarks>
internal struct HeldCalls
{
    // Null while the queue is empty.
    private LinkedList<HeldCall>? _calls;

    public readonly bool IsEmpty => _calls is null;

    public void Add(Http2Stream stream, GrpcUnaryCall call, ReadOnlySpan<byte> message) =>
        call.Place = (_calls ??= []).AddLast(new HeldCall(stream, call, message.ToArray()));

    public HeldCall? Take() => _calls is { First: { } first } calls ? Remove(calls, first) : null;

    /// <summary>Returns null if the call is not in this queue.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public HeldCall? Remove(GrpcUnaryCall call) =>
        call.Place is { List: { } calls } place && calls == _calls ? Remove(calls, place) : null;

    private HeldCall Remove(LinkedList<HeldCall> calls, LinkedListNode<HeldCall> place)
    {
        calls.Remove(place);
        _calls = calls.Count == 0 ? null : calls;
        place.Value.Call.Place = null;
        return place.Value;
    }
}
