using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Disk;
using Netcd.Raft.Messages;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Running;
using Netcd.TestKit.Disk;
using Netcd.Wal.Records;

namespace Netcd.Simulation.Faults;

/// <summary>
/// In some runs, damages the synced log of a member before it starts: a bit of a length flips, or a sector turns to zeros. It also
/// checks what members do about it. Only one log at a time loses entries, and never its last write, which nobody could tell from a
/// torn one.
/// </summary>
internal sealed class LogDamages(World world, Prng prng)
{
    private const string Folder = "/data/member/wal";
    private const string Mark = "/data/member/lost-entries";
    private const int EntryRecord = 2, StateRecord = 3, SnapshotRecord = 5;

    // Crash states are for comparing with Go etcd, which would cut a damaged log.
    private readonly int _percent = world.Request.CrashStatesFolder is null && prng.Percent(40) ? prng.Pick([30, 100]) : 0;

    // The end of each candidate's log, as it has stated it.
    private readonly Dictionary<(MemberId Candidate, Term Term), (ulong Term, ulong Index)> _requests = [];

    // The right byte of each machine that has not started since.
    private readonly Dictionary<Machine, (string Path, int Offset, byte Right)> _wrongLengths = [];

    // The machine whose log has lost entries and is not complete again, and the bytes that it must keep.
    private Machine? _damaged;
    private byte[]? _kept;

    public void Start()
    {
        world.Cluster.Opened += CheckStart;
        world.Cluster.Sending += CheckVote;
    }

    /// <summary>Whether a machine's log lacks entries, or did so not long ago.</summary>
    public bool HasLostEntries(Machine machine) => machine == _damaged;

    public bool HasWrongLength(Machine machine) => _wrongLengths.ContainsKey(machine);

    /// <summary>Reads a machine's synced log as a sound reader must: a damaged length hides no record.</summary>
    public DurableLog LogOf(Machine machine)
    {
        var disk = machine.Disk.CrashKeepNothing();
        if (_wrongLengths.TryGetValue(machine, out var wrong) && disk.FileExists(wrong.Path))
        {
            using var file = disk.Open(wrong.Path, DiskOpenMode.ReadWrite);
            file.Write(wrong.Offset, [wrong.Right]);
            file.SyncData();
        }

        var log = new DurableLog(disk);
        log.CatchUp();
        return log;
    }

    public bool AreLogsWhole()
    {
        _damaged = _kept is null && _damaged?.Disk.CrashKeepNothing().FileExists(Mark) == false ? null : _damaged;
        return _damaged is null;
    }

    public void BeforeStart(Machine machine)
    {
        if (world.HealedAt is not null || !prng.Percent(_percent) || !machine.Disk.DirectoryExists(Folder) || machine == _damaged
            || _wrongLengths.ContainsKey(machine) || machine.Disk.List(Folder).Where(static name => name.EndsWith(".wal", StringComparison.Ordinal)).Max(StringComparer.Ordinal) is not { } last)
        {
            return;
        }

        var path = $"{Folder}/{last}";
        var bytes = Content(machine.Disk.Kill(), path);
        var records = Records(bytes);
        if (prng.Percent(30) && records.Count > 0)
        {
            var at = prng.Pick(records).Offset + prng.Next(Frame.HeaderBytes);
            var right = bytes[at];
            bytes[at] ^= (byte)(1 << prng.Next(8));

            // Zeros up to the end of a sector are byte for byte what a lost sector leaves, which is the other fault.
            var length = at - (at % Frame.HeaderBytes);
            if ((length + Frame.HeaderBytes) % Frame.SectorBytes == 0 && BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(length)) == 0)
            {
                return;
            }

            _wrongLengths[machine] = (path, at, right);
            Write(machine, path, bytes, $"a bit of the length at {at}");
            world.Tally.Add("damaged lengths");
        }
        else if (MayLoseEntries() && PickSector(records) is { } sector && bytes.AsSpan(sector, Frame.SectorBytes).ContainsAnyExcept((byte)0))
        {
            bytes.AsSpan(sector, Frame.SectorBytes).Clear();
            machine.LostLog = Write(machine, path, bytes, $"the sector at {sector}");
            (_damaged, _kept) = (machine, bytes);
            world.Tally.Add("lost sectors");
        }
    }

    private static byte[] Content(SimDisk disk, string path)
    {
        using var file = disk.Open(path, DiskOpenMode.Read);
        var bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }

    // Stops in front of the first record that is not whole.
    private static List<(int Offset, int Type)> Records(byte[] bytes)
    {
        List<(int, int)> records = [];
        var (at, crc) = (0, 0u);
        while (bytes.Length - at > Frame.HeaderBytes && RecordHead.Read(bytes.AsSpan(at + Frame.HeaderBytes)) is { } head
            && head.LengthField == BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(at)) && head.FrameBytes <= bytes.Length - at
            && (at == 0 || head.Crc == Crc32C.Update(crc, bytes.AsSpan(at + Frame.HeaderBytes + head.DataStart, head.DataBytes))))
        {
            records.Add((at, (int)head.Type));
            (at, crc) = (at + head.FrameBytes, head.Crc);
        }

        return records;
    }

    // Without the last snapshot's record, a start needs segments that may be purged.
    private int? PickSector(List<(int Offset, int Type)> records)
    {
        var snapshot = records.FindLastIndex(static record => record.Type == SnapshotRecord);
        var covered = snapshot < 0 ? 0 : records.FindIndex(snapshot, static record => record.Type == StateRecord);
        var proof = Enumerable.Range(0, Math.Max(0, records.Count - 2)).LastOrDefault(
            i => records[i].Type == EntryRecord && records[i + 1].Type == StateRecord && records[i + 2].Type != SnapshotRecord);
        if (covered < 0 || covered >= proof)
        {
            return null;
        }

        var (first, end) = ((records[covered + 1].Offset / Frame.SectorBytes) + 1, records[proof].Offset / Frame.SectorBytes);
        return first < end ? prng.Next(first, end - 1) * Frame.SectorBytes : null;
    }

    // The others must be able to elect a leader by themselves.
    private bool MayLoseEntries() =>
        AreLogsWhole() && !world.DatabaseDamages.HasSuspect && world.Setup.Members >= 3 && !world.ChangesMembers;

    // Returns the log from before the damage.
    private DurableLog Write(Machine machine, string path, byte[] bytes, string place)
    {
        world.Trace.Note($"fault: {place} of {path} at {machine.Name} is damaged");
        world.HasHadFault = true;
        var before = new DurableLog(machine.Disk.Kill());
        before.CatchUp();
        var disk = machine.Disk.Kill();
        using (var file = disk.Open(path, DiskOpenMode.ReadWrite))
        {
            file.Write(0, bytes);
            file.SyncData();
        }

        machine.ReplaceDisk(disk);
        return before;
    }

    private void CheckStart(MemberRun run)
    {
        var (machine, abstains) = (run.Machine, run.Member.RaftLoop.Node.LacksLostEntries);
        _wrongLengths.Remove(machine);
        if (abstains && machine != _damaged)
        {
            world.Fail("damaged log", $"{machine.Name} takes a torn write for damage");
        }
        else if (machine == _damaged && _kept is { } kept)
        {
            _kept = null;
            var disk = run.Disk.CrashKeepNothing();
            if (!abstains || !disk.FileExists(Mark))
            {
                world.Fail("damaged log", $"{machine.Name} takes damage for a torn write, or would forget it in a power cut");
            }
            else if (!disk.List(Folder).Any(name => name.EndsWith(".broken", StringComparison.Ordinal) && Content(disk, $"{Folder}/{name}").SequenceEqual(kept)))
            {
                world.Fail("damaged log", $"{machine.Name} has not kept what it has cut off");
            }
        }
    }

    // A member votes as if it still had its lost entries, until a leader of their term or a later one has sent it others.
    private void CheckVote(MemberRun run, Message message)
    {
        if (message.Type == MessageType.Vote)
        {
            _requests[(message.From, message.Term)] = (message.LogTerm.Value, message.Index.Value);
        }

        if (run.Machine.LostLog is not { } lost || message is not ({ Type: MessageType.Vote } or { Type: MessageType.VoteResp, Reject: false }))
        {
            return;
        }

        world.Tally.Add("checked votes after damage");
        var end = _requests[(message.Type == MessageType.Vote ? message.From : message.To, message.Term)];
        var commit = lost.State.Commit;
        if (message.Term <= lost.State.Term || end.CompareTo(((lost.TermOf(commit) ?? Term.Zero).Value, commit.Value)) < 0)
        {
            world.Fail("damaged log", $"{run.Machine.Name} votes in term {message.Term} for a log that ends at {end}, but had {lost}");
        }
    }
}
