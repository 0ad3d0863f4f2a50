using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Netcd.Load.Echo;

/// <summary>
/// Records of 1 KB that lie in pages, as in a database. They are sent with writev(2), each after a tag and a length.
/// Their places are known, so nothing is searched. Only a server that caches whole answers would have less to do.
/// </summary>
internal sealed class ScatteredRecords
{
    public const int Count = 10_000;
    public const int AnswerBytes = Count * (PrefixBytes + RecordBytes);

    private const int PrefixBytes = 3;
    private const int RecordBytes = 1077;
    private const int PageBytes = 4096;
    private const int RecordsOfPage = 3;
    private const int RecordsOfCall = 250;

    private readonly byte[] _pages = GC.AllocateArray<byte>(((Count / RecordsOfPage) + 2) * PageBytes, pinned: true);

    // Pairs of an address and a length, as in struct iovec.
    private readonly nint[] _parts = new nint[4 * Count];

    public ScatteredRecords()
    {
        Random.Shared.NextBytes(_pages);
        var start = Marshal.UnsafeAddrOfPinnedArrayElement(_pages, 0);
        for (var i = 0; i < Count; i++)
        {
            var record = (i / RecordsOfPage * PageBytes) + (i % RecordsOfPage * RecordBytes) + PrefixBytes;
            _parts[4 * i] = start;
            _parts[(4 * i) + 1] = PrefixBytes;
            _parts[(4 * i) + 2] = start + record;
            _parts[(4 * i) + 3] = RecordBytes;
        }
    }

    /// <summary>Sends all records on a blocking socket. The first bytes are those of the head.</summary>
    public void Send(Socket socket, ReadOnlySpan<byte> head)
    {
        head.CopyTo(_pages);
        for (var first = 0; first < Count; first += RecordsOfCall)
        {
            var sent = LoadSystemCalls.WriteParts(socket.SafeHandle, _parts.AsSpan(4 * first, 4 * RecordsOfCall));
            LoadException.ThrowUnless(sent == RecordsOfCall * (PrefixBytes + RecordBytes), "writev was cut short");
        }
    }
}
