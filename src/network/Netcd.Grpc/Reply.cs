using Netcd.Base.Buffers;

namespace Netcd.Grpc;

/// <summary>
/// The reply to a pending call: a message, a source for one, or an error. The transport releases <see cref="Message"/>
/// (pooled) or <see cref="Source"/> when it has been sent or the call has ended.
/// </summary>
public readonly record struct Reply
{
    private Reply(Status status, SharedBytes? message, IReplySource? source)
    {
        Status = status;
        Message = message;
        Source = source;
    }

    public Status Status { get; }

    public SharedBytes? Message { get; }

    public IReplySource? Source { get; }

    /// <summary>
    /// Creates a successful reply, which takes over the caller's reference to <paramref name="message"/>.
    /// </summary>
    public static Reply Of(SharedBytes message) => new(Status.OK, message, null);

    /// <summary>Creates a successful reply with a long message.</summary>
    public static Reply Of(IReplySource source) => new(Status.OK, null, source);

    public static Reply Error(Status status) => new(status, null, null);

    /// <summary>Releases the message or source of a reply that will not be sent.</summary>
    public void Release()
    {
        Message?.Release();
        Source?.Release();
    }
}
