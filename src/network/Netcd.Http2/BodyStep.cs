namespace Netcd.Http2;

/// <summary>The result of a call to <see cref="IHttp2Body.Fill"/>.</summary>
public enum BodyStep
{
    /// <summary>The body has more bytes. The codec calls again when flow control and output allow.</summary>
    More,

    /// <summary>
    /// The body has no more bytes at the moment. Its owner calls <see cref="Http2Connection.BodyReady"/> when it has.
    /// </summary>
    Waiting,

    /// <summary>The body is complete; <see cref="IHttp2Body.Trailers"/> follow.</summary>
    End,

    /// <summary>
    /// The body cannot be completed. The stream is reset with <see cref="Http2ErrorCode.InternalError"/>.
    /// </summary>
    Abort,
}
