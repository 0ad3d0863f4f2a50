namespace Netcd.Grpc.Server.Codec;

internal enum InboxKind
{
    /// <summary>The reply to a pending unary call.</summary>
    Reply,

    /// <summary>A stream or web response has something to send.</summary>
    Output,

    /// <summary>The deadline of a call has passed. Stream 0 means the connection's own timer.</summary>
    Deadline,

    /// <summary>The application has consumed bytes of a web request's body.</summary>
    Credit,

    /// <summary>The application has aborted a web request.</summary>
    Reset,
}
