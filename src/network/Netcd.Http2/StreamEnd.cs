namespace Netcd.Http2;

/// <summary>How a stream ended.</summary>
public enum StreamEnd
{
    /// <summary>The whole response was written.</summary>
    Finished,

    /// <summary>The client sent RST_STREAM.</summary>
    ResetByClient,

    /// <summary>
    /// We sent RST_STREAM, because the handler requested it or the client violated a rule of the stream.
    /// </summary>
    ResetByServer,

    /// <summary>The connection ended before the stream did.</summary>
    ConnectionLost,
}
