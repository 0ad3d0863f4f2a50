using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.TestKit.Disk;
using Netcd.Wal.Records;

namespace Netcd.Simulation.Checks;

/// <summary>
/// The part of a log that survives any power cut, read from the synced bytes of its disk (docs/formats/wal.md). Each record is
/// read once, so checks can afford to ask at every message.
/// </summary>
internal sealed class DurableLog(SimDisk disk)
{
    private const string Folder = "/data/member/wal";
    private const int EntryRecord = 2, StateRecord = 3, CrcRecord = 4, SnapshotRecord = 5;
    private const int RecordBytesMax = 16 << 20;

    private readonly Dictionary<LogIndex, Term> _terms = [];

    // A snapshot counts only once a commit index covers it.
    private readonly List<LogIndex> _uncommittedSnapshots = [];
    private int _changes = -1;
    private string _segment = "";
    private long _offset;
    private uint _crc;
    private LogIndex _last;

    public SimDisk Disk => disk;

    public HardState State { get; private set; }

    /// <summary>The newest snapshot from which a member could start.</summary>
    public LogIndex Snapshot { get; private set; }

    /// <summary>Null if the log lacks the entry.</summary>
    public Term? TermOf(LogIndex index) => index <= _last && _terms.TryGetValue(index, out var term) ? term : null;

    /// <summary>Whether it has an entry, or a snapshot that covers it. Without a term, any will do.</summary>
    public bool Has(LogIndex index, Term? term) => index <= Snapshot || (TermOf(index) is { } found && found == (term ?? found));

    /// <summary>Whether its member can never vote for anybody else in a term.</summary>
    public bool IsBoundTo(MemberId candidate, Term term) => State.Term > term || (State.Term == term && State.Vote == candidate);

    public override string ToString() =>
        $"term {State.Term}, vote {State.Vote}, snapshot {Snapshot}, last entry {_last} of term {TermOf(_last)}";

    /// <summary>Reads what has been synced since the last call.</summary>
    public void CatchUp()
    {
        if (_changes == disk.Changes)
        {
            return;
        }

        _changes = disk.Changes;
        foreach (var name in disk.ListSynced(Folder))
        {
            if (name.EndsWith(".wal", StringComparison.Ordinal) && string.CompareOrdinal(name, _segment) >= 0)
            {
                (_segment, _offset) = (name, name == _segment ? _offset : 0);
                ReadSegment($"{Folder}/{name}");
            }
        }

        foreach (var index in _uncommittedSnapshots)
        {
            Snapshot = index <= State.Commit ? LogIndex.Max(Snapshot, index) : Snapshot;
        }

        _uncommittedSnapshots.RemoveAll(index => index <= Snapshot);
    }

    // It stops in front of a torn record or a damaged length, which the next process overwrites.
    private void ReadSegment(string path)
    {
        Span<byte> head = stackalloc byte[sizeof(ulong)];
        while (disk.ReadSynced(path, _offset, head) == head.Length && BinaryPrimitives.ReadUInt64LittleEndian(head) is > 0 and var field)
        {
            var (length, padding) = Frame.Parse(field);
            if (!Frame.IsUsual(field) || length > RecordBytesMax)
            {
                return;
            }

            var frame = new byte[length + padding];
            if (disk.ReadSynced(path, _offset + head.Length, frame) < frame.Length || !TryAdd(frame.AsSpan(0, (int)length)))
            {
                return;
            }

            _offset += head.Length + frame.Length;
        }
    }

    private bool TryAdd(ReadOnlySpan<byte> record)
    {
        try
        {
            var reader = new ProtoReader(record);
            var type = reader.TryReadTag(out _, out var wireType) ? reader.ReadInt32(wireType) : 0;
            var crc = reader.TryReadTag(out _, out wireType) ? (uint)reader.ReadUInt64(wireType) : 0;
            var data = reader.TryReadTag(out _, out wireType) ? reader.ReadBytes(wireType) : default;

            // With a damaged length, the frame may go on after a valid record.
            if (reader.TryReadTag(out _, out _) || (type != CrcRecord && crc != Crc32C.Update(_crc, data)))
            {
                return false;
            }

            _crc = crc;
            Add(type, data);
            return true;
        }
        catch (ProtoException)
        {
            return false;
        }
    }

    private void Add(int type, ReadOnlySpan<byte> data)
    {
        switch (type)
        {
            case EntryRecord:
                var entry = RecordCodec.ReadEntry(data);
                (_last, _terms[entry.Index]) = (entry.Index, entry.Term);
                break;
            case StateRecord:
                State = RecordCodec.ReadHardState(data);
                break;
            case SnapshotRecord:
                _uncommittedSnapshots.Add(WalSnapshotCodec.Read(data).Index);
                break;
        }
    }
}
