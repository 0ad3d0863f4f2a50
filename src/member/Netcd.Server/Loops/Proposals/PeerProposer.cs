using System.Runtime.InteropServices;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Shared;
using Netcd.State.Machine.Membership;

namespace Netcd.Server.Loops.Proposals;

/// <summary>
/// Passes the proposals that other members forward to raft. Those that raft cannot accept wait here, but only as long
/// as a transfer of leadership may take, because this member cannot know whether their clients still wait. Part of
/// the raft loop.
/// </summary>
internal sealed class PeerProposer(
    RaftNode node, PeerIntake intake, IChangeRules rules, TimeProvider time, TimeSpan waitMax)
{
    // Those that raft has not been offered yet, and those that it has refused.
    private readonly List<Waiting> _fresh = [];
    private readonly Queue<Waiting> _requests = new();

    // Separate, because a change that waits for the previous one must not hold up other requests.
    private readonly Queue<Waiting> _changes = new();

    internal bool IsWaiting => _fresh.Count > 0 || _requests.Count > 0 || _changes.Count > 0;

    /// <summary>Whether proposals wait only because a round takes no more.</summary>
    internal bool HasMore => _fresh.Count > 0;

    internal void Add(in RaftInput input)
    {
        var message = input.Message;
        if (HasChange(message))
        {
            // An etcd member states no basis. It has checked the change against the present members at best.
            var basis = message.Context.IsEmpty ? ChangeBasis.Of(node.ConfState) : message.Context;
            _changes.Enqueue(new Waiting(input, time.GetTimestamp(), basis));
        }
        else
        {
            _fresh.Add(new Waiting(input, time.GetTimestamp(), default));
        }
    }

    /// <summary>Passes on as many waiting proposals as raft accepts now, and drops those that are too old.</summary>
    internal void Propose()
    {
        while (_requests.TryPeek(out var oldest) && (IsTooOld(oldest) || TryStep(oldest.Input.Message)))
        {
            intake.Return(_requests.Dequeue().Input);
        }

        // Only a leader writes them, and it takes as much in a round as of its own.
        var (count, room) = (0, node.Role == RaftRole.Leader ? MemberLimits.RoundBytesMax : long.MaxValue);
        for (; count < _fresh.Count && room > 0; count++)
        {
            var request = _fresh[count];
            if (_requests.Count == 0 && TryStep(request.Input.Message))
            {
                intake.Return(request.Input);
                room -= request.Input.MessageBytes;
            }
            else
            {
                _requests.Enqueue(request);
            }
        }

        _fresh.RemoveRange(0, count);
        while (_changes.TryPeek(out var change) && (IsTooOld(change) || TryProposeChange(change)))
        {
            intake.Return(_changes.Dequeue().Input);
        }
    }

    private static bool HasChange(Message proposal)
    {
        foreach (ref readonly var entry in proposal.Entries.Span)
        {
            if (entry.Type != EntryType.Normal)
            {
                return true;
            }
        }

        return false;
    }

    // Members forward each change in a message of its own, and could not apply any other kind of change.
    private static ConfChange? ChangeIn(Message proposal)
    {
        try
        {
            return proposal.Entries.Span is [{ Type: EntryType.ConfChange } entry]
                ? ConfChangeCodec.Read(entry.Data.Span)
                : null;
        }
        catch (ProtoException)
        {
            return null;
        }
    }

    // By the clock, because a process that is suspended counts no ticks.
    private bool IsTooOld(in Waiting waiting) => time.GetElapsedTime(waiting.Since) > waitMax;

    private bool TryStep(Message proposal) => !node.Leader.IsNone && node.Step(proposal) != StepResult.ProposalDropped;

    // True if the change is done with, also if it was dropped.
    private bool TryProposeChange(in Waiting waiting)
    {
        var message = waiting.Input.Message;
        if (node.Role != RaftRole.Leader)
        {
            return TryStep(message);
        }

        if (node.HasUnappliedChange)
        {
            return false;
        }

        if (ChangeIn(message) is not { } change)
        {
            return true;
        }

        var configuration = node.ConfState;
        if (!ChangeBasis.Holds(waiting.Basis.Span, configuration, rules.PeerUrlsOf(change.MemberId)))
        {
            // An etcd member would not understand the notice. Its caller times out, as it does with an etcd leader.
            return message.Context.IsEmpty
                || node.ProposeConfChange(ChangeBasis.OutdatedNotice(change.Id)) != StepResult.ProposalDropped;
        }

        if (message.Context.IsEmpty && !rules.MayAppendUnchecked(change))
        {
            // The sender tells its caller at once that the member was not found.
            return node.ProposeConfChange(ChangeBasis.OutdatedNotice(change.Id)) != StepResult.ProposalDropped;
        }

        var removesLastVoter = change.Type == ConfChangeType.RemoveNode
            && configuration.Voters is [var only] && only == change.MemberId;
        return removesLastVoter || TryStep(message);
    }

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Waiting(RaftInput Input, long Since, ReadOnlyMemory<byte> Basis);
}
