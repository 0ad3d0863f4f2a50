using Netcd.Grpc;

namespace Netcd.Proxy.Calls;

/// <summary>A method with streams in both directions that the proxy implements itself.</summary>
internal sealed class ProxyStreamMethod : IStreamHandler
{
    private readonly ProxyMethodCounters _counters;
    private readonly Func<CallOutput, ForwardedCaller, IStreamCall> _open;

    public ProxyStreamMethod(
        ProxyMethodCounters counters, string service, string name, Func<CallOutput, ForwardedCaller, IStreamCall> open)
    {
        _counters = counters;
        _open = open;
        Method = new Method(service, name, this, clientStreaming: true, serverStreaming: true);
    }

    public Method Method { get; }

    public IStreamCall Open(in CallHead head, StreamOut output) =>
        _open(new CallOutput(output, _counters) { Connection = head.Peer.Connection }, ForwardedCaller.Of(head));
}
