using Netcd.Load.GrpcGo;

namespace Netcd.Load.Polling;

/// <summary>A call on a <see cref="PolledGoConnection"/>. It passes on each message at once, without a copy.</summary>
internal sealed class PolledCall(string method, Action<ReadOnlySpan<byte>> onMessage, Action<string?> onEnd)
    : GoCall(method)
{
    public override void End(string? error) => onEnd(error);

    protected override void OnMessage(ReadOnlySpan<byte> message) => onMessage(message);
}
