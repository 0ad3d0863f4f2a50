namespace Netcd.Grpc;

/// <summary>The transport's side of a <see cref="ReplyWriter"/>.</summary>
public interface IReplySink
{
    /// <summary>
    /// Maximum length of a message that can be written inline. Longer ones need an <see cref="IReplySource"/>.
    /// </summary>
    const int InlineBytesMax = 64 * 1024;

    Span<byte> BeginMessage(int length);

    void Error(Status status);

    void Source(IReplySource source);

    /// <summary>Remembers the request message; see <see cref="ReplyWriter.Keep"/>.</summary>
    void Keep(ReadOnlyMemory<byte> request)
    {
        // Only some transports log requests.
    }

    /// <inheritdoc cref="ReplyWriter.LeaveShare"/>
    void LeaveShare()
    {
        // Only some transports have shares.
    }
}
