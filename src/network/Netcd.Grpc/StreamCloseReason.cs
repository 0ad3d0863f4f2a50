namespace Netcd.Grpc;

/// <summary>Why a streaming call ended.</summary>
public enum StreamCloseReason
{
    /// <summary>The server called <see cref="StreamOut.Finish"/>, and the status was sent.</summary>
    Finished,

    /// <summary>The client reset the stream.</summary>
    Canceled,

    /// <summary>The call's deadline passed.</summary>
    DeadlineExceeded,

    /// <summary>The connection was lost.</summary>
    ConnectionLost,
}
