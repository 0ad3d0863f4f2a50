using System.Runtime.InteropServices;

namespace Netcd.Grpc.Server;

/// <summary>The result of a call.</summary>
[StructLayout(LayoutKind.Auto)]
public readonly ref struct CallEnd
{
    /// <summary>The object that <see cref="ICallObserver.Began"/> returned, if it was called.</summary>
    public object? State { get; init; }

    public required Method Method { get; init; }

    public StatusCode Code { get; init; }

    /// <summary>Time from the request until the reply was passed to the connection.</summary>
    public TimeSpan Took { get; init; }

    /// <summary>The client that made the call.</summary>
    public required PeerIdentity Peer { get; init; }

    /// <summary>The request message of a unary call, if it is still available.</summary>
    public ReadOnlySpan<byte> Request { get; init; }

    /// <summary>The response message, if the call succeeded and the whole message is available.</summary>
    public ReadOnlySpan<byte> Answer { get; init; }

    /// <summary>The source of a long response.</summary>
    public IReplySource? Source { get; init; }
}
