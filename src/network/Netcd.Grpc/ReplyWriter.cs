namespace Netcd.Grpc;

/// <summary>
/// Receives the response of a handler that answers at once, and writes it directly to the connection's output. The
/// handler must call exactly one of <see cref="Message"/>, <see cref="Error"/> and <see cref="Source"/>, once. The
/// transport adds headers, prefix and trailers.
/// </summary>
public readonly ref struct ReplyWriter(IReplySink sink)
{
    private readonly IReplySink _sink = sink;

    /// <summary>
    /// Begins a response with status OK and a message of exactly <paramref name="length"/> bytes, at most <see
    /// cref="IReplySink.InlineBytesMax"/>. The returned span may contain old bytes. The handler must fill all of it
    /// before it returns.
    /// </summary>
    public Span<byte> Message(int length) => _sink.BeginMessage(length);

    /// <summary>Ends the call with an error.</summary>
    public void Error(Status status) => _sink.Error(status);

    /// <summary>
    /// Answers with one message of any length. The transport reads it from the source as the client receives it.
    /// </summary>
    public void Source(IReplySource source) => _sink.Source(source);

    /// <summary>
    /// Keeps a reference to the request message until the call is answered, so that a slow request can be logged. Call
    /// it in addition to the response, or before the call is left pending. The memory must not change until then.
    /// </summary>
    public void Keep(ReadOnlyMemory<byte> request) => _sink.Keep(request);

    /// <summary>Says that this call only reads, although <see cref="IUnaryHandler.IsWrite"/> is true.</summary>
    public void LeaveShare() => _sink.LeaveShare();
}
