namespace Netcd.Grpc;

/// <summary>
/// The request headers of a call. Valid only until the handler's method returns, so copy what is needed later.
/// </summary>
/// <param name="method">The called method.</param>
/// <param name="deadline">The <see cref="TimeProvider.GetTimestamp"/> value at which the call expires; 0 for none. The
/// transport answers expired calls itself.</param>
/// <param name="metadata">Request metadata.</param>
/// <param name="peer">The client at the other end of the connection.</param>
public readonly ref struct CallHead(Method method, long deadline, IMetadata metadata, PeerIdentity peer)
{
    public Method Method { get; } = method;

    public long Deadline { get; } = deadline;

    public IMetadata Metadata { get; } = metadata;

    public PeerIdentity Peer { get; } = peer;
}
