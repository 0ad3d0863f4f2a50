namespace Netcd.Http2;

/// <summary>
/// A stream of a server connection. The connection reuses the object, so it is valid only until <see
/// cref="IHttp2Handler.OnClosed"/> returns.
/// </summary>
public sealed class Http2Stream
{
    internal Http2Stream(Http2Connection connection) => Connection = connection;

    public Http2Connection Connection { get; }

    public int Id { get; internal set; }

    /// <summary>
    /// Changes each time the object is reused. Together with <see cref="Id"/> it identifies a call that completes late.
    /// </summary>
    public int Generation { get; internal set; }

    /// <summary>An object of the handler's choice.</summary>
    public object? State { get; set; }

    /// <summary>
    /// Whether the stream has ended. Calls for it do nothing, and <see cref="IHttp2Handler.OnClosed"/> follows.
    /// </summary>
    public bool IsEnded { get; internal set; }

    /// <summary>Whether the response headers have been sent.</summary>
    public bool HasHeadersSent { get; internal set; }

    /// <summary>Whether the client has ended its side of the stream.</summary>
    public bool IsRequestComplete { get; internal set; }

    /// <summary>Number of bytes that we may send. Negative if the client has reduced the window.</summary>
    internal int SendWindow
    {
        get => (int)Math.Max(SendCredit + Connection.InitialSendWindow, int.MinValue);
        set => SendCredit = (long)value - Connection.InitialSendWindow;
    }

    /// <summary>The send window apart from its initial size, which the client may change for all streams.</summary>
    internal long SendCredit { get; private set; }

    /// <summary>Number of bytes that the client may send.</summary>
    internal int ReceiveWindow { get; set; }

    /// <summary>Number of consumed bytes that no WINDOW_UPDATE for this stream has announced yet.</summary>
    internal int PendingCredit { get; set; }

    /// <summary>
    /// Number of bytes that the handler has not consumed yet. When the stream ends, the connection's window is credited
    /// for them.
    /// </summary>
    internal int UnconsumedBytes { get; set; }

    /// <summary>The part of <see cref="UnconsumedBytes"/> for which the connection was credited in advance.</summary>
    internal int AdvancedBytes { get; set; }

    /// <summary>Number of body bytes still expected according to content-length; -1 if it is missing.</summary>
    internal long BodyRemaining { get; set; }

    /// <summary>Timestamp of the turn in which the request arrived.</summary>
    internal long Began { get; private set; }

    internal IHttp2Body? Body { get; set; }

    /// <summary>
    /// Whether the body has reported new bytes or its end since its last turn, so that it may be able to end without
    /// any window.
    /// </summary>
    internal bool MayEnd { get; set; }

    /// <summary>Whether the body has nothing to send, whatever the window.</summary>
    internal bool IsBodyWaiting { get; set; }

    internal bool IsReady { get; set; }

    internal Http2Stream? NextReady { get; set; }

    internal Http2Stream? PreviousReady { get; set; }

    internal StreamEnd End { get; set; }

    internal Http2ErrorCode EndCode { get; set; }

    /// <summary>Prepares the object for a new stream.</summary>
    internal void Begin(int id, int sendWindow, int receiveWindow, long now)
    {
        Began = now;
        Id = id;
        IsEnded = false;
        HasHeadersSent = false;
        IsRequestComplete = false;
        SendWindow = sendWindow;
        ReceiveWindow = receiveWindow;
        PendingCredit = 0;
        UnconsumedBytes = 0;
        AdvancedBytes = 0;
        BodyRemaining = -1;
        MayEnd = false;
        IsBodyWaiting = false;
    }
}
