using Google.Protobuf;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Model;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>The checks that all methods share: outages, learners, permissions, headers, and equality with the model.</summary>
internal sealed class AnswerJudge(World world, EtcdModel model)
{
    // An election and a request that times out fit into this.
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(10);

    private readonly Dictionary<Machine, long> _shown = [];
    private TimeSpan _disturbedAt = -Aftermath;
    private int _disturbances;

    public TermCheck Terms { get; } = new(model);

    /// <summary>Whether members may reach their quota.</summary>
    public bool IsQuotaSmall => world.Setup.Options.QuotaBytes < FlagDefaults.QuotaBytes;

    public bool HasDiskFaults => world.Setup.Faults.Contains(FaultKind.DiskError) || world.Setup.Faults.Contains(FaultKind.DiskFull) || world.Setup.Faults.Contains(FaultKind.TightQueues);

    /// <summary>The highest revision that any process on a machine has shown.</summary>
    public long ShownBy(Machine machine) => _shown.GetValueOrDefault(machine);

    /// <summary>Notes something that may cost the cluster its leader for a while.</summary>
    public void Disturb() => _disturbedAt = world.Now;

    /// <summary>Does the same if members move the lead by themselves.</summary>
    public void NoteHandOver(MemberRun run, Raft.Messages.Message message)
    {
        if (message.Type == Raft.Messages.MessageType.TimeoutNow
            && (Checks.HandOverChecks.DiskHandOvers(run) > 0 || world.Setup.LeaderPriorities.Count > 1))
        {
            Disturb();
        }
    }

    /// <summary>Does the same for as long as a call is open, and afterwards unless it was refused.</summary>
    public async Task DisturbAsync(ClientCall call, Task making)
    {
        _disturbances++;
        await making;
        _disturbances--;
        if (call.Status is not { } status || status.IsOK || status == ClientCall.Lost || status == ClientCall.GaveUp || ModelErrors.IsOutage(status))
        {
            Disturb();
        }
    }

    /// <summary>Whether faults, or the operators' own work, explain that a call was not served.</summary>
    public bool IsExcused(ClientCall call) => _disturbances > 0 || call.SentAt < _disturbedAt + Aftermath
        || (world.HasHadFault && (world.CalmAt is not { } calm || call.SentAt < calm + Aftermath))
        || model.Now.Members.Removed.Contains(call.Link.Id) || HasLackedVoter(call) || world.DatabaseDamages.IsStranded(call.Link.Run);

    public void Count(ClientCall call)
    {
        world.Tally.Add(Tally.Operations);
        world.Tally.Add(call.Method.CountName);
    }

    public void Fail(string check, ClientCall call, string problem) => world.Fail(
        check,
        $"{call}: {problem} (sent after entry {call.SentIndex}, arrived after {call.LocalIndex}; now entry {model.Index}, "
        + $"revision {model.Now.Revision}, compacted {model.Now.CompactRevision})");

    /// <summary>Checks a call that has ended. True if its answer is left for the method's own check.</summary>
    public bool Screen(ClientCall call) => Screen(call, call.Status ?? ClientCall.Lost, call.Header);

    /// <summary>Does the same for a response on a stream.</summary>
    public bool Screen(ClientCall call, Status status, ResponseHeader? header)
    {
        if (!IsServed(call, status) || !IsPermitted(call, status))
        {
            return false;
        }

        CheckHeader(call, header);
        return world.Failure is null;
    }

    /// <summary>False if the call did not get as far as its method, or has no result.</summary>
    public bool IsServed(ClientCall call, Status status)
    {
        if (status.IsOK)
        {
            var isOpenToLearners = call.Request is StatusRequest or Proto.Insight.ClientsRequest or Proto.Insight.EraseRequest or SnapshotRequest
                or RangeRequest { Serializable: true };
            Require(isOpenToLearners || model.AnySince(call.StreamIndex ?? call.LocalIndex, moment => !IsLearner(moment, call)), call, "a learner has served it");
            return true;
        }

        if (status == ClientCall.Lost || status == ClientCall.GaveUp || status == ClientCall.NotSent)
        {
            world.Tally.Add("calls without an answer");
        }
        else if (ModelErrors.IsOutage(status))
        {
            world.Tally.Add("calls that met an outage");

            // As in etcd, nobody answers a write whose entry reaches its member inside a snapshot.
            if (!IsExcused(call) && !(call.Link.Run.SnapshotAt >= call.SentAt) && !(status == ModelErrors.ApplierBehind && WasOverloaded(call)))
            {
                Fail("progress", call, $"\"{status.Message}\" without a fault");
            }
        }
        else if (status == ModelErrors.Learner)
        {
            Justify(call, status, model.AnySince(call.StreamIndex ?? call.LocalIndex, moment => IsLearner(moment, call)));
        }
        else if (status == ModelErrors.NotCapable)
        {
            Justify(call, status, model.AnySince(call.StreamIndex ?? call.LocalIndex, static moment => string.CompareOrdinal(moment.Members.Version, "3.5") < 0));
        }
        else if (status.Message.EndsWith("was read too slowly, so its space was reclaimed", StringComparison.Ordinal))
        {
            // See docs/reference/limits.md: there was no room for a copy.
            Justify(call, status, IsQuotaSmall || HasDiskFaults || call.Link.Run.Disk.FreeSpaceBytes < Checks.DefragmentChecks.AmpleBytes);
        }
        else if (status.Message.StartsWith("netcd: a snapshot has ended the token", StringComparison.Ordinal))
        {
            world.Tally.Add("watch streams that lost their token");
            Justify(call, status, call is { Request: WatchRequest, Caller.Token: not null } && call.Link.HasSkippedAfter(call.LocalIndex));
        }
        else
        {
            return true;
        }

        return false;
    }

    /// <summary>Checks a header that may show any revision that the member had during the call.</summary>
    public void CheckHeader(ClientCall call, ResponseHeader? header)
    {
        if (header is null)
        {
            return;
        }

        Require(header.MemberId == call.Link.Id && header.ClusterId == call.Link.Run.Member.ClusterId, call, "the header names another member");
        if (Terms.FindProblem(call, header) is { } problem)
        {
            Fail("term", call, problem);
        }

        if (header.Revision == 0)
        {
            return;
        }

        if (header.Revision > model.Now.Revision)
        {
            Fail("revision", call, $"revision {header.Revision} does not exist");
        }
        else if (header.Revision < model[call.FirstIndex].Revision)
        {
            Fail(call.IsLinearizable ? "stale read" : "revision", call, $"revision {header.Revision}, but {model[call.FirstIndex].Revision} was applied before");
        }
        else if (header.Revision < call.ShownRevision)
        {
            Fail("revision", call, $"revision {header.Revision}, but this member has shown {call.ShownRevision} before");
        }

        NoteShown(call.Link, header.Revision);
    }

    public void NoteShown(MemberLink link, long revision) => _shown[link.Run.Machine] = Math.Max(revision, ShownBy(link.Run.Machine));

    /// <summary>Compares the answer of a call with the model's.</summary>
    public void Expect(string check, ClientCall call, ModelAnswer expected)
    {
        if (call.Status != expected.Status)
        {
            Fail(check, call, $"expected {TextOf(expected)}, got \"{call.Status}\"");
        }
        else if (expected.Response is null || call.Fields.SequenceEqual(expected.Response.ToByteArray()))
        {
            Count(call);
        }
        else
        {
            Expect(check, call, expected, call.Response<IMessage>());
        }
    }

    /// <summary>Compares a response without its header with the model's.</summary>
    public void Expect(string check, ClientCall call, ModelAnswer expected, IMessage actual)
    {
        Count(call);
        var before = expected.Ties is null ? null : expected.Response?.ToByteArray();
        if (!expected.Matches(actual))
        {
            var shown = before is null ? expected : ModelAnswer.Of(actual.Descriptor.Parser.ParseFrom(before));
            Fail(check, call, $"\nexpected {TextOf(shown)}\ngot      {MessageText.Of(actual, itemsMax: 30)}\n");
        }
    }

    /// <summary>Counts an error, and fails unless the model has a reason for it.</summary>
    public void Justify(ClientCall call, Status? status, bool hasReason)
    {
        Count(call);

        // docs/reference/limits.md: a slow reader ends if its pages are needed, and there is no room for a copy.
        var lacksRoom = world.Setup.Options.QuotaBytes < FlagDefaults.QuotaBytes || call.Link.Run.Disk is { Failures: > 0 }
            || world.Setup.Faults.Contains(FaultKind.DiskFull);
        if (!hasReason && !(lacksRoom && status?.Message.EndsWith("its space was reclaimed", StringComparison.Ordinal) == true))
        {
            Fail("unexpected error", call, $"etcd would not answer {status?.Code} \"{status?.Message}\"");
        }
    }

    public void Require(bool holds, ClientCall call, string problem)
    {
        if (!holds)
        {
            Fail("answer", call, problem);
        }
    }

    /// <summary>Whether users or roles have changed during a call, so that its parts may have seen different ones.</summary>
    public bool HasAuthChanged(ClientCall call)
    {
        var now = model.Now.Auth;
        return !ReferenceEquals(model[call.LocalIndex].Auth, now);
    }

    /// <summary>Why a member would refuse the caller at a moment; null if it would not.</summary>
    public Status? RefusalAt(Moment moment, ClientCall call, bool admissionOnly = false)
    {
        var caller = call.Caller;
        if (!moment.Auth.IsEnabled)
        {
            return null;
        }

        if (caller.Token is not null && !moment.Auth.Accepts(caller.Name, caller.LoginIndex))
        {
            return ModelErrors.InvalidToken;
        }

        var rights = new ModelRights(model, moment, caller.Name, caller.Name.Length == 0 ? 0 : moment.Auth.Revision);
        return rights.Admit(call.Request) ?? (admissionOnly ? null : rights.Check(Operations.LockOperations.PutOf(call.Request) ?? call.Request));
    }

    private static bool IsLearner(Moment moment, ClientCall call) => moment.Members.Find(call.Link.Id) is { IsListedLearner: true, IsVoter: false };

    private static string TextOf(ModelAnswer answer) => answer.Status.IsOK ? MessageText.Of(answer.Response, itemsMax: 30) : $"\"{answer.Status}\"";

    // As in etcd, a call about a lease waits only one second for the applier. A slow process may need longer for a burst of writes.
    private bool WasOverloaded(ClientCall call) =>
        world.Now - call.SentAt >= TimeSpan.FromSeconds(1) && call.Link.Run.Load.FillsSecondAfter(call.SentAt);

    // The quorum may need a voter that was added, and that takes long to join: as in etcd, it first waits for a read of each member.
    private bool HasLackedVoter(ClientCall call) => world.Cluster.Machines.Count > world.Setup.Members
        && model.AnySince(call.LocalIndex, static moment => moment.Members.All.Exists(static member => member is { IsVoter: true, Name: "" }));

    // False if the caller was refused.
    private bool IsPermitted(ClientCall call, Status status)
    {
        if (!ModelErrors.RefusesCaller(status))
        {
            if (status.IsOK && model[call.FirstIndex].Auth.IsEnabled && !model.AnySince(call.FirstIndex, moment => RefusalAt(moment, call) is null))
            {
                Fail("permissions", call, $"was served, instead of \"{RefusalAt(model.Now, call)?.Message}\"");
            }

            return true;
        }

        // Tokens are in memory only. A member lacks those whose login it has not applied itself.
        var mayLackToken = status == ModelErrors.InvalidToken && call.Caller is { Token: not null, LoginIndex: var login }
            && (login > call.LocalIndex || model.Now.Auth.DisabledAt > login || call.Link.HasSkippedAfter(login - 1));
        Count(call);
        world.Tally.Add("callers refused");
        if (!model.AnySince(call.LocalIndex, moment => RefusalAt(moment, call) == status
                || (moment.Auth.IsEnabled && (mayLackToken || HasAuthChanged(call)))))
        {
            Fail("permissions", call, $"\"{status.Message}\", but the model says \"{RefusalAt(model.Now, call)?.Message ?? "allowed"}\"");
        }

        return false;
    }
}
