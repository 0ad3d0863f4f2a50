using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Disk;
using Netcd.Raft.Elections;

namespace Netcd.State.Directory.Files;

/// <summary>
/// The file <c>member/lost-entries</c>, which keeps a member abstaining across restarts after its log was cut, or a
/// leader has reported a loss. It is durable before the cut or the exit, and deleted once the log is complete again.
/// docs/formats/wal.md has its bytes.
/// </summary>
/// <param name="Term">The highest term in which the member may have voted, as far as its files tell.</param>
/// <param name="Entries">Where the log ended.</param>
public sealed record LossMark(Term Term, LostEntries Entries)
{
    private const uint VersionOfCut = 1;
    private const uint VersionOfReport = 2;
    private const int CrcOffset = 28;
    private const int Bytes = CrcOffset + sizeof(uint);

    /// <summary>Returns null if there is no mark. One that cannot be decoded says that any entry may be lost.</summary>
    public static LossMark? Read(IDisk disk, DataLayout layout)
    {
        if (layout.LossMark.Read(disk, Bytes) is not { } bytes)
        {
            return null;
        }

        Array.Resize(ref bytes, Bytes);
        var entries = new LostEntries(new Term(At(12)), new LogIndex(At(20)), IsReported: bytes[0] == VersionOfReport);
        var mark = new LossMark(new Term(At(4)), entries);
        return bytes.AsSpan().SequenceEqual(mark.Encode()) ? mark : new LossMark(Term.Zero, LostEntries.Unknown);

        ulong At(int offset) => BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(offset));
    }

    /// <summary>Returns a mark that covers both losses.</summary>
    internal LossMark With(LossMark? other) =>
        other is null ? this : new LossMark(Term > other.Term ? Term : other.Term, Entries.With(other.Entries));

    public void Write(IDisk disk, DataLayout layout) => layout.LossMark.Replace(disk, Encode());

    private byte[] Encode()
    {
        var bytes = new byte[Bytes];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Entries.IsReported ? VersionOfReport : VersionOfCut);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(4), Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(12), Entries.Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(20), Entries.Index.Value);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(CrcOffset), Crc32C.Update(0, bytes.AsSpan(0, CrcOffset)));
        return bytes;
    }
}
