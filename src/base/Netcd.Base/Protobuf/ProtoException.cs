namespace Netcd.Base.Protobuf;

/// <summary>
/// Bytes that are not a well-formed protobuf message. The message is the text after "proto: " of Go's decoder.
/// </summary>
public sealed class ProtoException : Exception
{
    public ProtoException(string message)
        : base(message) =>
        GoText = $"proto: {message}";

    private ProtoException()
        : base("unexpected EOF") =>
        GoText = Message;

    /// <summary>
    /// The error as Go prints it. For bytes that end too early that is io.ErrUnexpectedEOF, which has no prefix.
    /// </summary>
    public string GoText { get; }

    /// <summary>The bytes end inside the message.</summary>
    public static ProtoException EndsEarly() => new();
}
