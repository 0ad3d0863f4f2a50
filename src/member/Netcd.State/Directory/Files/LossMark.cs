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

    internal static string PathIn(DataLayout layout) => layout.Member + "/lost-entries";

    /// <summary>Returns null if there is no mark. One that cannot be decoded says that any entry may be lost.</summary>
    public static LossMark? Read(IDisk disk, DataLayout layout)
    {
        if (!disk.FileExists(PathIn(layout)))
        {
            return null;
        }

        using var file = disk.Open(PathIn(layout), DiskOpenMode.Read);
        var bytes = new byte[Bytes];
        file.Read(0, bytes);
        var entries = new LostEntries(new Term(At(12)), new LogIndex(At(20)), IsReported: bytes[0] == VersionOfReport);
        var mark = new LossMark(new Term(At(4)), entries);
        return bytes.AsSpan().SequenceEqual(mark.Encode()) ? mark : new LossMark(Term.Zero, LostEntries.Unknown);

        ulong At(int offset) => BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(offset));
    }

    public static void Delete(IDisk disk, DataLayout layout)
    {
        if (disk.FileExists(PathIn(layout)))
        {
            disk.DeleteFile(PathIn(layout));
            disk.SyncDirectory(layout.Member);
        }
    }

    /// <summary>Returns a mark that covers both losses.</summary>
    internal LossMark With(LossMark? other) =>
        other is null ? this : new LossMark(Term > other.Term ? Term : other.Term, Entries.With(other.Entries));

    public void Write(IDisk disk, DataLayout layout)
    {
        var temporary = PathIn(layout) + ".tmp";
        using (var file = disk.Open(temporary, DiskOpenMode.Create))
        {
            file.Write(0, Encode());
            file.SyncData();
        }

        disk.Rename(temporary, PathIn(layout));
        disk.SyncDirectory(layout.Member);
    }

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
