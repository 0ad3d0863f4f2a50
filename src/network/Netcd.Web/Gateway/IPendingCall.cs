using Netcd.Grpc;

namespace Netcd.Web.Gateway;

/// <summary>A call with one request and one response, whatever kind of handler serves it.</summary>
internal interface IPendingCall
{
    /// <summary>The reply. The caller takes it over.</summary>
    Task<UnaryReply> Reply { get; }

    /// <summary>Starts the call. Call it only once.</summary>
    void Invoke(ReadOnlySpan<byte> message, long deadline, IMetadata metadata, PeerIdentity peer);

    /// <summary>Ends the call, because nobody waits for it any more. Any thread may call it.</summary>
    void Expire(StreamCloseReason reason);
}
