using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Messages;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.State.Directory.Flags;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Cluster;

/// <summary>
/// Members with simulated disks and a simulated network, whose steps run on the test's thread while it waits for
/// something. Work takes no time, so a condition is looked at when no member has anything left to do.
/// </summary>
internal sealed class TestCluster : IDisposable
{
    private const int TicksMax = 3000;
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private readonly SimScheduler _scheduler = new(new Prng(1));
    private readonly SynchronizationContext? _outer = SynchronizationContext.Current;
    private readonly SimProcess _test;
    private readonly SimProcess[] _processes;
    private readonly SimDisk[] _disks;
    private readonly TestMember?[] _members;
    private readonly MemoryTransport[] _transports;
    private readonly Func<MemberOptions, MemberOptions> _change;

    internal TestCluster(int size, Func<MemberOptions, MemberOptions>? change = null, SimDisk? firstDisk = null)
    {
        _change = change ?? (static options => options);
        _test = new SimProcess(_scheduler, "test");
        SynchronizationContext.SetSynchronizationContext(new SimContext(_test));
        _processes = new SimProcess[size];
        _disks = new SimDisk[size];
        _members = new TestMember?[size];
        _transports = new MemoryTransport[size];
        for (var i = 0; i < size; i++)
        {
            _disks[i] = (i == 0 ? firstDisk : null) ?? new SimDisk();
            Start(i);
        }
    }

    internal TimeProvider Time => _test.Time;

    internal MemoryNetwork Network { get; } = new();

    /// <summary>The program version that members report to each other; their own if null.</summary>
    internal string? ProgramVersion { get; set; }

    /// <summary>The only learner that members name while they claim to run etcd. Updates do not change it.</summary>
    internal MemberId LearnerAtPeers { get; set; }

    /// <summary>Whether members answer as builds of netcd that know no counted learners.</summary>
    internal bool RunsOlderNetcd { get; set; }

    /// <inheritdoc cref="MemoryPeerClient.HangsTransfers"/>
    internal bool HangsTransfers { get; set; }

    internal IEnumerable<TestMember> Running => _members.OfType<TestMember>();

    internal TestMember this[int member] =>
        _members[member] ?? throw new InvalidOperationException($"member {member} does not run");

    internal MemoryTransport TransportOf(int member) => _transports[member];

    internal IPeerHost HostOf(TestMember member) => Network.HostOf(member.Member.Id);

    internal SimProcess ProcessOf(int member) => _processes[member];

    internal SimDisk DiskOf(int member) => _disks[member];

    internal int Leader
    {
        get
        {
            for (var i = 0; i < _members.Length; i++)
            {
                if (_members[i] is { } member && member.Member.Leader == member.Member.Id)
                {
                    return i;
                }
            }

            return -1;
        }
    }

    internal int Follower
    {
        get
        {
            var leader = Leader;
            return Enumerable.Range(0, _members.Length).First(i => i != leader && _members[i] is not null);
        }
    }

    public void Dispose()
    {
        for (var i = 0; i < _members.Length; i++)
        {
            if (_members[i] is not null)
            {
                Stop(i);
            }
        }

        SynchronizationContext.SetSynchronizationContext(_outer);
    }

    /// <summary>Starts a cluster, and waits until all members are ready.</summary>
    internal static TestCluster Found(int size, Func<MemberOptions, MemberOptions>? change = null)
    {
        var cluster = new TestCluster(size, change);
        cluster.Until(() => cluster.Running.All(member => member.Member.Ready.IsCompletedSuccessfully));
        return cluster;
    }

    internal void Start(int index, SimDisk? disk = null)
    {
        _disks[index] = disk ?? _disks[index];
        _processes[index] = new SimProcess(_scheduler, $"m{index}");
        _transports[index] = Network.NewTransport();
        _members[index] = new TestMember(_disks[index], options => _change(options with
        {
            Name = $"m{index}",
            InitialCluster = [.. _disks.Select((_, i) => new InitialMember($"m{i}", [UrlOf(i)]))],
            AdvertisePeerUrls = [UrlOf(index)],
            AdvertiseClientUrls = [$"http://127.0.0.1:{2379 + (index * 10)}"],
            Time = _processes[index].Time,
            Runtime = _processes[index],
            Transport = _transports[index],
            PeerClient = new MemoryPeerClient(
                url => FindService(index, url), () => ProgramVersion, () => LearnerAtPeers, () => RunsOlderNetcd)
            {
                HangsTransfers = () => HangsTransfers,
            },
            Seed = (ulong)index + 1,
        }));
    }

    internal void Stop(int index)
    {
        try
        {
            this[index].Dispose();
        }
        catch (IOException) when (this[index].Member.Failure is not null || _disks[index].IsOff)
        {
            // Its machine is switched off.
        }

        _processes[index].Kill();
        _members[index] = null;
    }

    internal void Restart(int index, SimDisk disk)
    {
        Stop(index);
        Start(index, disk);
    }

    /// <summary>Forwards a change to the leader as an etcd member does.</summary>
    internal void ForwardChange(ConfChangeType type, MemberId id, byte[] context)
    {
        var leader = this[Leader];
        var change = ConfChangeCodec.Encode(new ConfChange { Type = type, MemberId = id, Context = context });
        HostOf(leader).Receive(new Message
        {
            Type = MessageType.Prop,
            From = new MemberId(99),
            To = leader.Member.Id,
            Entries = new[] { new Entry(Term.Zero, LogIndex.Zero, EntryType.ConfChange, change) },
        });
    }

    /// <summary>Advances time until a condition holds.</summary>
    internal void Until(Func<bool> condition)
    {
        for (var tick = 0; tick < TicksMax; tick++)
        {
            Settle();
            if (condition())
            {
                return;
            }

            Pass(Tick);
        }

        var states = Running.Select(member =>
            $"{member.Member.Id}: leader {member.Member.Leader}, term {member.Member.Term}, committed "
            + $"{member.Member.CommittedIndex}, applied {member.Member.AppliedIndex}, pending "
            + $"{member.Member.ProposalsPending}");
        Assert.Fail($"not within {TicksMax} ticks; {string.Join("; ", states)}");
    }

    internal MemberReply Put(int member, string key, string value) => Until(this[member].Put(key, value));

    internal MemberReply ReadIndex(int member) => Until(this[member].ReadIndex());

    internal MemberReply Until(ReplyWaiter waiter) => Wait(waiter.Result);

    /// <summary>Advances time until a task is complete.</summary>
    internal void Wait(Task task)
    {
        Until(() => task.IsCompleted);
        task.GetAwaiter().GetResult();
    }

    /// <inheritdoc cref="Wait(Task)"/>
    internal T Wait<T>(Task<T> task)
    {
        Wait((Task)task);
        return task.Result;
    }

    /// <summary>Waits until every member has applied everything that any member has committed.</summary>
    internal void UntilEqual()
    {
        Until(() =>
        {
            var committed = Running.Max(member => member.Member.CommittedIndex);
            return Running.All(member => member.Member.AppliedIndex == committed);
        });
        var hashes = Running.Select(member => (member.Member.Store.CurrentRevision, member.HashKeyValues()));
        Assert.Single(hashes.Distinct());
    }

    /// <summary>Takes all steps that are due at this time.</summary>
    internal void Settle() => Pass(TimeSpan.Zero);

    internal void Pass(TimeSpan time)
    {
        _scheduler.RunFor(time);
        foreach (var failure in Running.Select(member => member.Member.Failure).OfType<Exception>())
        {
            Assert.True(failure.GetBaseException() is PowerCutException, failure.ToString());
        }
    }

    /// <summary>Takes single steps until a condition holds, so that it can catch a member in the middle of its work.</summary>
    internal void StepUntil(Func<bool> condition) => Assert.True(_scheduler.RunUntil(condition, Tick * TicksMax));

    private IPeerService? FindService(int asker, string url)
    {
        var index = Enumerable.Range(0, _members.Length).FirstOrDefault(i => url == UrlOf(i), -1);
        return index >= 0 && _members[asker] is { } from && _members[index] is { } to
            && Network.TryFind(from.Member.Id, to.Member.Id, out _)
            ? to.Member.PeerService
            : null;
    }

    private static string UrlOf(int index) => $"http://127.0.0.1:{2380 + (index * 10)}";
}
