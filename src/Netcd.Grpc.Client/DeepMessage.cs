using Google.Protobuf;

namespace Netcd.Grpc.Client;

/// <summary>Parses messages that may be nested more deeply than the library's limit of 100 levels.</summary>
public static class DeepMessage
{
    // A member takes 256 nested transactions, and each has two levels.
    private const int LevelsMax = 600;

    /// <exception cref="InvalidProtocolBufferException">The bytes are not such a message.</exception>
    public static T Parse<T>(MessageParser<T> parser, byte[] bytes)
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
            using var input = CodedInputStream.CreateWithLimits(new MemoryStream(bytes), int.MaxValue, LevelsMax);
            return parser.ParseFrom(input);
        }
    }
}
