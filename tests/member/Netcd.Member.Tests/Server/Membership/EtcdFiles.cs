using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.State.Directory.Files;
using Netcd.State.Machine.Membership;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Server.Tests.Membership;

/// <summary>A plain model of how etcd decides changes of members, and the files that member 1 then has.</summary>
internal sealed class EtcdFiles
{
    internal static readonly WalOptions SmallLog = new() { SegmentSizeBytes = 64 * 1024, ZeroAheadBytes = 0 };

    private readonly List<Entry> _entries = [];
    private readonly List<State> _states = [new([], [], [])];

    /// <param name="script">Steps such as "learner 2", "update 2", "promote 2", "voter 3" and "remove 3".</param>
    /// <param name="unlists">Whether an update takes a learner off the list of learners, as before 3.5.31.</param>
    /// <param name="learnersMax">--max-learners.</param>
    internal EtcdFiles(string script, bool unlists = false, int learnersMax = 1)
    {
        foreach (var step in $"voter 1, {script}".Split(", "))
        {
            var (verb, id) = (step[..^2], new MemberId((ulong)(step[^1] - '0')));

            // An id is derived from the URLs with which its member is added.
            var port = verb == "update" ? 100 + Count : (int)id.Value;
            var member = new ClusterMember(id, "", [$"http://127.0.0.1:{port}"], [], verb == "learner");
            _states.Add(Decide(verb, member, unlists, learnersMax));
            _entries.Add(new Entry(new Term(2), new LogIndex((ulong)Count + 1), EntryType.ConfChange, Encode(verb, member)));
        }
    }

    internal int Count => _entries.Count;

    internal State Last => _states[^1];

    /// <summary>The entry of the snapshot; 0 for none.</summary>
    internal int SnapshotAt { get; set; }

    /// <summary>The entry as of which the snapshot has its list, if it is another one.</summary>
    internal int? ListAt { get; set; }

    /// <summary>The entry as of which the snapshot has its configuration, if it is another one.</summary>
    internal int? VotersAt { get; set; }

    /// <summary>The entry as of which the database has its configuration, if it is not the last; 0 for none.</summary>
    internal int? StoredVotersAt { get; set; }

    /// <summary>Whether the database keeps members as they were added, as from 3.5.1 to 3.5.19.</summary>
    internal bool KeepsFirstRecords { get; set; }

    internal Snapshot Snapshot
    {
        get
        {
            var (view, listed) = (new MembershipView(), _states[ListAt ?? SnapshotAt]);
            Array.ForEach(listed.Members, view.Set);
            Array.ForEach(listed.Removed, view.AddRemoved);
            var voters = _states[VotersAt ?? SnapshotAt].Configuration;
            return new Snapshot(new SnapshotMetadata(new LogIndex((ulong)SnapshotAt), new Term(2), voters), V2Tree.Write(view));
        }
    }

    internal SimDisk Write()
    {
        var disk = new SimDisk();
        disk.CreateDirectory("/data/member/snap");
        WriteLog(disk);
        using var backend = Backend.Open(disk, "/data/member/snap/db", new BackendOptions(), static failure => throw failure);
        using var section = backend.EnterWrite();
        var store = new MembershipStore(backend);
        foreach (var member in Last.Members)
        {
            store.Put(KeepsFirstRecords ? _states.SelectMany(state => state.Members).First(one => one.Id == member.Id) : member);
        }

        Array.ForEach(Last.Removed, store.Remove);
        backend.SetConsistent(_entries[^1].Index, new Term(2));
        if (StoredVotersAt != 0)
        {
            backend.SetConfState(_states[StoredVotersAt ?? Count].Configuration);
        }

        return disk;
    }

    private static byte[] Encode(string verb, ClusterMember member) => ConfChangeCodec.Encode(new ConfChange
    {
        MemberId = member.Id,
        Context = verb == "remove" ? [] : verb == "promote" ? MemberJson.WritePromotion(member.Id) : MemberJson.Write(member),
        Type = verb switch
        {
            "learner" => ConfChangeType.AddLearnerNode,
            "update" => ConfChangeType.UpdateNode,
            "remove" => ConfChangeType.RemoveNode,
            _ => ConfChangeType.AddNode,
        },
    });

    private void WriteLog(SimDisk disk)
    {
        using var log = WriteAheadLog.Create(disk, "/data/member/wal", new WalMetadata(new MemberId(1), 9).Encode(), SmallLog);
        foreach (var entry in _entries)
        {
            log.Append(new HardState(entry.Term, MemberId.None, entry.Index), [entry]);
            log.Sync();
            if ((int)entry.Index.Value == Math.Max(ListAt ?? 0, SnapshotAt))
            {
                new SnapshotDirectory(disk, "/data/member/snap").Save(Snapshot);
                log.SaveSnapshot(new WalSnapshot(Snapshot.Metadata.Index, entry.Term, Snapshot.Metadata.ConfState));
            }
        }
    }

    private State Decide(string verb, ClusterMember given, bool unlists, int learnersMax)
    {
        var (state, id) = (Last, given.Id);
        return (verb, Array.Find(state.Members, one => one.Id == id)) switch
        {
            _ when state.Removed.Contains(id) => state,
            ("voter", null) => state.With(given) with { Voters = [.. state.Voters, id] },
            ("learner", null) when state.Members.Count(one => one.IsLearner) < learnersMax => state.With(given),
            ("update", { } known) => state.With(given with { IsLearner = known.IsLearner && !unlists }),
            ("promote", { IsLearner: true } known) => state.With(known with { IsLearner = false }) with { Voters = [.. state.Voters, id] },
            ("remove", { } known) => new([.. state.Members.Except([known])], [.. state.Voters.Except([id])], [.. state.Removed, id]),
            _ => state,
        };
    }

    internal sealed record State(ClusterMember[] Members, MemberId[] Voters, MemberId[] Removed)
    {
        internal ConfState Configuration =>
            new() { Voters = [.. Voters.Order()], Learners = [.. Members.Select(one => one.Id).Except(Voters)] };

        internal State With(ClusterMember member) =>
            this with { Members = [.. Members.Where(one => one.Id != member.Id).Append(member).OrderBy(one => one.Id)] };
    }
}
