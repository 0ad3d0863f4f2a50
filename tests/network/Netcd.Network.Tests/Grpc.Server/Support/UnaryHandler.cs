namespace Netcd.Grpc.Server.Tests.Support;

/// <summary>Uses a method as a unary handler.</summary>
public sealed class UnaryHandler(UnaryBody body) : IUnaryHandler
{
    public CallStep Invoke(in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket) =>
        body(head, message, reply, ticket);
}
