using System.Buffers.Binary;

namespace Netcd.Load.Echo;

/// <summary>
/// One request and its answer. The request begins with a head that describes the step, and the answer begins with the
/// same head.
/// </summary>
internal readonly record struct EchoStep(int RequestBytes, int AnswerBytes, EchoWork Work = EchoWork.None)
{
    /// <summary>Length of the head: the three values, and a number that the client chooses.</summary>
    public const int HeadBytes = 4 * sizeof(int);

    public static EchoStep Read(ReadOnlySpan<byte> head) => new(
        BinaryPrimitives.ReadInt32LittleEndian(head),
        BinaryPrimitives.ReadInt32LittleEndian(head[4..]),
        (EchoWork)BinaryPrimitives.ReadInt32LittleEndian(head[8..]));

    public void Write(Span<byte> head, int number)
    {
        BinaryPrimitives.WriteInt32LittleEndian(head, RequestBytes);
        BinaryPrimitives.WriteInt32LittleEndian(head[4..], AnswerBytes);
        BinaryPrimitives.WriteInt32LittleEndian(head[8..], (int)Work);
        BinaryPrimitives.WriteInt32LittleEndian(head[12..], number);
    }
}
