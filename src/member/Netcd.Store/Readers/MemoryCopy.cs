using Netcd.Base;
using Netcd.Base.TestBuilds;

namespace Netcd.Store.Readers;

/// <summary>A copy in memory, released piece by piece as it is read.</summary>
internal sealed class MemoryCopy(CopySpace space, long bytes) : ReaderCopy
{
    private static int PieceBytes => Knob.Of(256 * 1024, least: 64, name: "MemoryCopyPieceBytes");

    private readonly byte[]?[] _pieces = new byte[]?[(bytes + PieceBytes - 1) / PieceBytes];
    private readonly long _lengthBytes = bytes;
    private long _written;
    private int _released;

    public override void Write(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            Invariant.Check(_written < _lengthBytes, $"a copy of {_lengthBytes} bytes is full");
            var index = (int)(_written / PieceBytes);
            var piece = _pieces[index] ??= GC.AllocateUninitializedArray<byte>(LengthOf(index));
            var room = piece.AsSpan((int)(_written % PieceBytes));
            var count = Math.Min(room.Length, bytes.Length);
            bytes[..count].CopyTo(room);
            bytes = bytes[count..];
            _written += count;
        }
    }

    public override void Read(long offset, Span<byte> destination)
    {
        ReleaseTo((int)(offset / PieceBytes));
        while (!destination.IsEmpty)
        {
            var rest = _pieces[offset / PieceBytes].AsSpan((int)(offset % PieceBytes));
            rest = rest[..Math.Min(rest.Length, destination.Length)];
            rest.CopyTo(destination);
            destination = destination[rest.Length..];
            offset += rest.Length;
        }
    }

    public override void Dispose() => ReleaseTo(_pieces.Length);

    // The last piece is no longer than its content, because thousands of short answers may wait for one client.
    private int LengthOf(int piece) => (int)Math.Min(PieceBytes, _lengthBytes - ((long)piece * PieceBytes));

    private void ReleaseTo(int piece)
    {
        for (; _released < piece; _released++)
        {
            _pieces[_released] = null;
            space.ReturnMemory(LengthOf(_released));
        }
    }
}
