using Google.Protobuf;

namespace Netcd.Grpc.Client;

/// <summary>Parses messages that may be nested more deeply than the library's limit of 100 levels.</summary>
public static class DeepMessage
{
    // A member takes 256 nested transactions, and each has two levels.
    private const int RequestLevelsMax = 600;

    // An answer also has headers and key-value pairs. That of every accepted request must be readable.
    private const int AnswerLevelsMax = RequestLevelsMax + 8;

    /// <exception cref="InvalidProtocolBufferException">The bytes are not such a request.</exception>
    public static T ParseRequest<T>(MessageParser<T> parser, byte[] bytes)
        where T : IMessage<T> => Parse(parser, bytes, RequestLevelsMax);

    /// <exception cref="InvalidProtocolBufferException">The bytes are not such an answer.</exception>
    public static T ParseAnswer<T>(MessageParser<T> parser, byte[] bytes)
        where T : IMessage<T> => Parse(parser, bytes, AnswerLevelsMax);

    private static T Parse<T>(MessageParser<T> parser, byte[] bytes, int levelsMax)
        where T : IMessage<T>
    {
        ArgumentNullException.ThrowIfNull(parser);
        try
        {
            return parser.ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException)
        {
            // Only a stream can have another limit, and reading one is slower.
            using var input = CodedInputStream.CreateWithLimits(new MemoryStream(bytes), int.MaxValue, levelsMax);
            return parser.ParseFrom(input);
        }
    }
}
