using System.Text;
using Netcd.Http2.Hpack;

namespace Netcd.Load.GrpcGo;

/// <summary>
/// Encodes headers like Go: every new field enters the dynamic table and evicts the oldest ones. Each call has another
/// <c>grpc-timeout</c>, so the server's table never stops changing.
/// </summary>
internal sealed class GoHeaderEncoder
{
    private const int TableBytes = 4096;
    private const byte Indexed = 0x80;
    private const byte LiteralWithIndexing = 0x40;
    private const byte HuffmanCoded = 0x80;

    // The newest field comes first.
    private readonly List<(string Name, string Value)> _table = [];
    private int _usedBytes;

    /// <summary>Encodes a field and returns the number of bytes written.</summary>
    public int Encode(Span<byte> destination, string name, string value)
    {
        var index = _table.IndexOf((name, value)) is >= 0 and var position
            ? StaticTable.Count + 1 + position
            : StaticTable.Find(name, value);
        if (index > 0)
        {
            return HpackInteger.Write(destination, Indexed, 7, index);
        }

        var nameIndex = index == 0 && _table.FindIndex(entry => entry.Name == name) is >= 0 and var named
            ? StaticTable.Count + 1 + named
            : -index;
        var written = HpackInteger.Write(destination, LiteralWithIndexing, 6, nameIndex);
        written += nameIndex == 0 ? WriteString(destination[written..], name) : 0;
        _table.Insert(0, (name, value));
        _usedBytes += SizeBytes(_table[0]);
        while (_usedBytes > TableBytes)
        {
            _usedBytes -= SizeBytes(_table[^1]);
            _table.RemoveAt(_table.Count - 1);
        }

        return written + WriteString(destination[written..], value);
    }

    private static int SizeBytes((string Name, string Value) entry) =>
        entry.Name.Length + entry.Value.Length + HeaderField.OverheadBytes;

    private static int WriteString(Span<byte> destination, string text)
    {
        var bytes = Encoding.ASCII.GetBytes(text);
        var start = HpackInteger.Write(destination, HuffmanCoded, 7, Huffman.EncodedBytes(bytes));
        return start + Huffman.Encode(bytes, destination[start..]);
    }
}
