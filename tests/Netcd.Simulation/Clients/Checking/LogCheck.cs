using Google.Protobuf;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Membership;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Loops;
using Netcd.Simulation.Clients.Operations;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>
/// Sees every entry that a member applies. Members must apply the same log, and each entry must have a cause. The first
/// member that applies an entry feeds the model with it.
/// </summary>
internal sealed class LogCheck(World world, EtcdModel model, AnswerJudge judge, WriteCheck writes, LeaseCheck leases)
{
    private readonly List<(ulong Term, EntryType Type, byte[] Data)> _entries = [];

    /// <summary>Peer URLs whose addition was refused for good.</summary>
    public HashSet<string> RefusedUrls { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether a client has asked for an erasure, for which a member lists the alarms.</summary>
    public bool MayErase { get; set; }

    public void OnApplying(MemberLink link, Entry entry)
    {
        // What a process does after its disk was switched off has no effect.
        if (!link.Run.IsUp || world.Failure is not null)
        {
            return;
        }

        var index = (int)entry.Index.Value;
        link.OnApplying(index);
        CheckVoters(link, index);
        if (index == _entries.Count + 1)
        {
            var data = entry.Data.ToArray();
            _entries.Add((entry.Term.Value, entry.Type, data));
            judge.Terms.Add(entry.Term.Value);
            leases.LastTerm = entry.Term.Value;
            Apply(entry.Type, data);
        }
        else if (index > _entries.Count)
        {
            world.Fail("log", $"{link.Name} applies entry {index}, but nobody has applied {_entries.Count + 1}");
        }
        else if (_entries[index - 1] is var known
            && (known.Term != entry.Term.Value || known.Type != entry.Type || (!entry.Data.Span.SequenceEqual(known.Data) && IsFresh(link, entry))))
        {
            world.Fail(
                "log",
                $"{link.Name} applies entry {index} of term {entry.Term} with {entry.Data.Length} bytes, "
                + $"but another one of term {known.Term} with {known.Data.Length} bytes was applied before");
        }
    }

    // After a start, a member is ahead of the entries that it reads again.
    private void CheckVoters(MemberLink link, int next)
    {
        var member = link.Run.Member;
        var index = Math.Max(next - 1, (int)member.Store.Backend.ConsistentIndex.Value);
        if (index > model.Index || (index >= next && !member.Parts.Cluster.Includes(new LogIndex((ulong)index))))
        {
            return;
        }

        var expected = model[index].Members.All.Where(static one => one.IsVoter).Select(static one => new MemberId(one.Id));
        var counted = member.Core.Cluster.Configuration.Voters;
        if (!counted.SequenceEqual(expected) || !counted.SequenceEqual(member.Members.Where(static one => !one.IsLearner).Select(static one => one.Id)))
        {
            world.Fail("voters", $"after entry {index}, {link.Name} counts {string.Join(' ', counted)}, or lists others, but the members are {model[index].Members}");
        }
    }

    // A start leaves out the keys and values of entries that are in the database already.
    private static bool IsFresh(MemberLink link, Entry entry) => entry.Index > link.Run.Member.Store.Backend.ConsistentIndex;

    private void Apply(EntryType type, byte[] data)
    {
        if (type != EntryType.Normal)
        {
            if (ConfChangeCodec.Read(data) is { Type: not ConfChangeType.RemoveNode, Context.IsEmpty: true })
            {
                world.Fail("releases", $"etcd 3.7 ends on the change without a context in entry {model.Index + 1}");
            }

            var before = model.Now.Members;
            model.ApplyConfChange(data);
            world.Trace.Note($"entry {model.Index} makes the members {model.Now.Members}");
            if (model.Index > world.Setup.Members)
            {
                judge.Disturb();
                CheckChange(before, model.Now.Members);
            }
        }
        else if (data.Length == 0)
        {
            model.ApplyEmpty();
        }
        else
        {
            ApplyRequest(data);
        }
    }

    private void ApplyRequest(byte[] data)
    {
        try
        {
            ApplyRequest(LoggedRequest.Parse(data));
        }
        catch (InvalidProtocolBufferException problem)
        {
            world.Fail("canonical form", $"entry {model.Index + 1} is not as Go would write it: {problem.Message}");
        }
    }

    private void ApplyRequest(LoggedRequest logged)
    {
        var write = writes.Match(logged);
        if (write is null && !IsOwn(logged))
        {
            var check = logged.Message is AlarmRequest { Alarm: AlarmType.Corrupt } ? "equal hashes" : "log";
            world.Fail(check, $"nobody has asked for entry {model.Index + 1}: {logged.Message.Descriptor.Name} {MessageText.Of(logged.Message)}");
            return;
        }

        var revoked = logged.Message is LeaseRevokeRequest revoke ? model.Leases.Live(revoke.ID) : null;
        var answer = model.Apply(logged, WriteCheck.PasswordIn(write?.Call.Request));
        world.Trace.Note(
            $"entry {model.Index} is {(write is null ? $"{logged.Message.Descriptor.Name} {(logged.Message is InternalAuthenticateRequest ? "" : MessageText.Of(logged.Message))}" : $"#{write.Call.Number}")}: {(answer.Status.IsOK ? $"revision {model.Now.Revision}" : answer.Status.Message)}");
        write?.Answer = answer;
        if (write is null && revoked is not null && answer.Status.IsOK)
        {
            leases.OnExpired(revoked);
        }
        else if (write is null && revoked is not null)
        {
            // An alarm has refused it. As in etcd, renewals of this lease wait until the leader tries again.
            judge.Disturb();
        }
        else if (write is not null && answer.Response is LeaseGrantResponse granted && model.Leases.Live(granted.ID) is { } lease)
        {
            leases.Promise(lease, write.Call);
        }
    }

    // What members propose by themselves, or on behalf of locks, elections and logins.
    private bool IsOwn(LoggedRequest logged) => logged.Message switch
    {
        Request old => old.Val.EndsWith(' '),
        ClusterVersionSetRequest or ClusterMemberAttrSetRequest or LeaseRevokeRequest or InternalAuthenticateRequest => true,
        DowngradeInfoSetRequest => true,
        LeaseCheckpointRequest => world.Setup.Options.LeaseCheckpoints,
        CompactionRequest => world.Setup.Options.AutoCompaction != new AutoCompactionOptions(),
        AlarmRequest { Action: AlarmRequest.Types.AlarmAction.Activate, Alarm: AlarmType.Nospace } => judge.IsQuotaSmall,
        AlarmRequest alarm => (MayErase || world.IdleDamages.WithDamagedLog is not null || world.Setup.LeaderPriorities.Max() > 0) && alarm.CalculateSize() == 0,
        TxnRequest txn => txn.Compare is [var compare] && LockOperations.Owns(compare.Key),
        DeleteRangeRequest delete => LockOperations.Owns(delete.Key),
        _ => false,
    };

    // Changes that are made at once must pass the strict check one after the other.
    private void CheckChange(ModelMembers before, ModelMembers after)
    {
        var added = after.All.Find(member => before.Find(member.Id) is null);
        var problem = added is not null && RefusedUrls.Contains(added.PeerUrl) ? "its addition was refused"
            : added is { IsVoter: true } && !before.MayAddVoter ? "too few voters had started for another one"
            : after.All.Exists(member => member.IsVoter && before.Find(member.Id) is { IsVoter: false }) && !before.MayPromote
                ? "too few voters had started for a promotion"
            : before.All.Exists(member => after.Find(member.Id) is null && !before.MayRemove(member.Id)) ? "too few started voters are left"
            : after.Learners > world.Setup.Options.LearnersMax ? "there are too many learners"
            : after.All.Exists(static member => member.IsVoter && member.IsListedLearner) ? "a voter is listed as a learner"
            : null;
        if (problem is not null)
        {
            world.Fail("member changes", $"entry {model.Index} changes [{before}] to [{after}], but {problem}");
        }
    }
}
