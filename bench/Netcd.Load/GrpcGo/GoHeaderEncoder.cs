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

    // The oldest field comes first. Fields are numbered as they are added, and a name has its newest field's.
    private readonly Queue<(string Name, string Value)> _table = [];
    private readonly Dictionary<(string Name, string Value), int> _fields = [];
    private readonly Dictionary<string, int> _names = [];
    private int _added;
    private int _usedBytes;

    /// <summary>Encodes a field and returns the number of bytes written.</summary>
    public int Encode(Span<byte> destination, string name, string value)
    {
        var index = _fields.TryGetValue((name, value), out var number)
            ? IndexOf(number)
            : StaticTable.Find(name, value);
        if (index > 0)
        {
            return HpackInteger.Write(destination, Indexed, 7, index);
        }

        var nameIndex = index == 0 && _names.TryGetValue(name, out number) ? IndexOf(number) : -index;
        var written = HpackInteger.Write(destination, LiteralWithIndexing, 6, nameIndex);
        written += nameIndex == 0 ? WriteString(destination[written..], name) : 0;
        _table.Enqueue((name, value));
        _names[name] = _fields[(name, value)] = ++_added;
        _usedBytes += SizeBytes((name, value));
        while (_usedBytes > TableBytes)
        {
            var oldest = _table.Dequeue();
            _usedBytes -= SizeBytes(oldest);
            _ = _fields.Remove(oldest, out number) && _names[oldest.Name] == number && _names.Remove(oldest.Name);
        }

        return written + WriteString(destination[written..], value);
    }

    private int IndexOf(int number) => StaticTable.Count + 1 + _added - number;

    private static int SizeBytes((string Name, string Value) entry) =>
        entry.Name.Length + entry.Value.Length + HeaderField.OverheadBytes;

    private static int WriteString(Span<byte> destination, string text)
    {
        var bytes = Encoding.ASCII.GetBytes(text);
        var start = HpackInteger.Write(destination, HuffmanCoded, 7, Huffman.EncodedBytes(bytes));
        return start + Huffman.Encode(bytes, destination[start..]);
    }
}
