namespace Netcd.Grpc;

/// <summary>
/// Thrown by <see cref="IReplySource.Fill"/> if the rest of the message cannot be produced. The call ends with this
/// status. If a part of the message has already been sent, the connection is closed instead.
/// </summary>
public sealed class ReplyEndedException(Status status) : Exception(status.Message)
{
    public Status Status { get; } = status;
}
