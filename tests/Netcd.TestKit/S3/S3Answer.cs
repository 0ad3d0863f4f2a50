using System.Text;

namespace Netcd.TestKit;

/// <summary>An answer of <see cref="S3StandIn"/>. Each header line ends with CR LF.</summary>
public sealed record S3Answer(int Status, ReadOnlyMemory<byte> Body = default, string Headers = "")
{
    /// <summary>Closes the connection without a word.</summary>
    public static S3Answer Silence { get; } = new(0);

    /// <summary>The connection is closed after this much of the body.</summary>
    public int SentBytesMax { get; init; } = int.MaxValue;

    public static S3Answer Xml(string text, int status = 200) => new(status, Encoding.UTF8.GetBytes(text));

    public static S3Answer Error(int status, string code, string message = "refused") =>
        Xml($"<Error><Code>{code}</Code><Message>{message}</Message></Error>", status);
}
