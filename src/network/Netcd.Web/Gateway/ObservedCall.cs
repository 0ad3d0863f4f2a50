using Netcd.Grpc;
using Netcd.Grpc.Server;

namespace Netcd.Web.Gateway;

/// <summary>
/// Reports a call of the gateway to the observer. Go's gateway is a client of its own server, so its calls are measured
/// and logged like any others. They are here too, but with the address of the real client.
/// </summary>
internal readonly struct ObservedCall
{
    private readonly JsonGatewayOptions _options;
    private readonly long _started;
    private readonly object? _state;

    public ObservedCall(JsonGatewayOptions options, in CallHead head)
    {
        _options = options;
        if (options.Observer is { } observer)
        {
            _started = options.Time.GetTimestamp();
            _state = observer.ObservesAll ? observer.Began(head) : null;
        }
    }

    /// <summary>Reports the end of a unary call.</summary>
    public void End(Method method, PeerIdentity peer, ReadOnlySpan<byte> request, in UnaryReply reply)
    {
        if (_options.Observer is { } observer)
        {
            observer.Ended(new CallEnd
            {
                State = _state,
                Method = method,
                Code = reply.Error?.Code ?? StatusCode.OK,
                Took = _options.Time.GetElapsedTime(_started),
                Peer = peer,
                Request = request,
                Answer = reply.Message.Span,
                Source = reply.Source,
            });
        }
    }

    /// <summary>Reports the end of a stream.</summary>
    public void End(Method method, PeerIdentity peer, StatusCode code)
    {
        if (_options?.Observer is { ObservesAll: true } observer)
        {
            observer.Ended(new CallEnd
            {
                State = _state,
                Method = method,
                Code = code,
                Took = _options.Time.GetElapsedTime(_started),
                Peer = peer,
            });
        }
    }
}
