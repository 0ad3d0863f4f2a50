using System.Buffers.Binary;
using Google.Protobuf;
using Netcd.Base;

namespace Netcd.Conformance.Salvage;

/// <summary>The places of the records in a sound segment.</summary>
internal static class LogFile
{
    public const int BlockBytes = 4096;

    private const int StateType = 3;

    public static List<int> Ends(string segment) => Read(segment).ConvertAll(static one => one.End);

    /// <summary>
    /// One in 512 logs ends with a block of the disk, which no salvage calls exact. Such a log gets its last state a second time.
    /// </summary>
    public static void AvoidEndOfBlock(string folder)
    {
        var segment = Directory.GetFiles(folder, "*.wal", SearchOption.AllDirectories).MaxBy(File.GetLastWriteTimeUtc)!;
        if (Read(segment) is [.., var last] records && last.End % BlockBytes == 0)
        {
            var state = records.FindLast(static one => one.Type == StateType).Data;
            using var body = new MemoryStream();
            using (var writer = new CodedOutputStream(body, leaveOpen: true))
            {
                writer.WriteRawTag(0x08, StateType, 0x10);
                writer.WriteUInt32(Crc32C.Update(last.Crc, state.Span));
                writer.WriteRawTag(0x1A);
                writer.WriteBytes(state);
            }

            var padding = -body.Length & 7;
            using var file = File.OpenWrite(segment);
            file.Position = last.End;
            file.Write([.. BitConverter.GetBytes(body.Length | (padding > 0 ? (0x80 | padding) << 56 : 0)), .. body.ToArray()]);
        }
    }

    private static List<(int End, int Type, uint Crc, ByteString Data)> Read(string segment)
    {
        using var file = new BufferedStream(File.OpenRead(segment));
        List<(int, int, uint, ByteString)> records = [];
        var header = new byte[8];
        while (file.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) == header.Length
            && BinaryPrimitives.ReadInt32LittleEndian(header) is > 0 and var length)
        {
            var body = new byte[length + (-length & 7)];
            _ = file.ReadAtLeast(body, body.Length, throwOnEndOfStream: false);
            using var reader = new CodedInputStream(body, 3, length - 3);
            var crc = reader.ReadUInt32();
            records.Add(((int)file.Position, body[1], crc, body[1] == StateType && reader.ReadTag() > 0 ? reader.ReadBytes() : ByteString.Empty));
        }

        return records;
    }
}
