using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Scheduling;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;

namespace Netcd.Server.Loops.Shared;

/// <summary>
/// One input of the raft loop: a union with one case for each <see cref="RaftInputKind"/>. Every put, every read and
/// every message of another member is one, so the cases share the fields of a struct: an object for each would be
/// garbage. The methods create the cases, the properties return their values, and nothing else sees the fields.
/// </summary>
[StructLayout(LayoutKind.Auto)]
internal readonly struct RaftInput
{
    private readonly ulong _number;
    private readonly object? _item;

    private RaftInput(RaftInputKind kind, ulong number = 0, object? item = null, ReadOnlyMemory<byte> data = default)
    {
        Kind = kind;
        _number = number;
        _item = item;
        Data = data;
    }

    internal static RaftInput Tick { get; } = new(RaftInputKind.Tick);

    internal static RaftInput Campaign { get; } = new(RaftInputKind.Campaign);

    internal static RaftInput Written { get; } = new(RaftInputKind.Written);

    internal static RaftInput LookAtLead { get; } = new(RaftInputKind.LookAtLead);

    internal RaftInputKind Kind { get; }

    /// <summary>The encoded request of a proposal, or the basis of a conf change.</summary>
    internal ReadOnlyMemory<byte> Data { get; }

    /// <summary>The id by which a proposal of this member is pending.</summary>
    internal ulong RequestId => _number;

    /// <summary>The member that an input is about.</summary>
    internal MemberId Member => new(_number);

    /// <summary>The term that began, or in which alone the proposal may be made.</summary>
    internal Term Term => (Term)_item!; // Set for these kinds, as are all items below.

    /// <summary>Who waits for a proposal of the kind <see cref="RaftInputKind.Proposal"/>.</summary>
    internal IProposalWaiter? Waiter => (IProposalWaiter?)_item;

    internal ConfChange ConfChange => (ConfChange)_item!;

    internal IReadWaiter Reader => (IReadWaiter)_item!;

    internal ulong TickCount => _number;

    /// <summary>The id of the last batch that is applied.</summary>
    internal ulong AppliedBatch => _number;

    internal SnapshotSource? SnapshotSource => (SnapshotSource?)_item;

    internal ConfChangeRequest ValidatedChange => (ConfChangeRequest)_item!;

    internal Message Message => (Message)_item!;

    /// <summary>The bytes that a message takes of the <see cref="PeerIntake"/>.</summary>
    internal long MessageBytes => (long)_number;

    internal SnapshotDelivery Delivery => (SnapshotDelivery)_item!;

    internal FetchedEntries FetchedEntries => (FetchedEntries)_item!;

    internal Completion<RaftStatus> StatusResult => (Completion<RaftStatus>)_item!;

    internal static RaftInput Proposal(ulong requestId, ReadOnlyMemory<byte> data, IProposalWaiter? waiter = null) =>
        new(RaftInputKind.Proposal, requestId, waiter, data);

    internal static RaftInput LeaderProposal(ulong requestId, ReadOnlyMemory<byte> data, Term term) =>
        new(RaftInputKind.LeaderProposal, requestId, term, data);

    internal static RaftInput ConfChangeProposal(ulong requestId, ConfChange change, ReadOnlyMemory<byte> basis) =>
        new(RaftInputKind.ConfChangeProposal, requestId, change, basis);

    internal static RaftInput Read(IReadWaiter reader) => new(RaftInputKind.Read, item: reader);

    internal static RaftInput AdvanceTicks(ulong count) => new(RaftInputKind.AdvanceTicks, count);

    internal static RaftInput Applied(ulong batch, SnapshotSource? source) =>
        new(RaftInputKind.Applied, batch, source);

    internal static RaftInput ApplyConfChange(ConfChangeRequest validated) =>
        new(RaftInputKind.ApplyConfChange, item: validated);

    internal static RaftInput OfPeer(Message message, long bytes) => new(
        message.Type == MessageType.Prop ? RaftInputKind.PeerProposal : RaftInputKind.Message, (ulong)bytes, message);

    internal static RaftInput Unreachable(MemberId member) => new(RaftInputKind.Unreachable, member.Value);

    internal static RaftInput Disconnected(MemberId member) => new(RaftInputKind.Disconnected, member.Value);

    internal static RaftInput TermStarted(Term term) => new(RaftInputKind.TermStarted, item: term);

    internal static RaftInput SnapshotSent(MemberId to, SnapshotDelivery delivery) =>
        new(RaftInputKind.SnapshotSent, to.Value, delivery);

    internal static RaftInput EntriesFetched(FetchedEntries entries) =>
        new(RaftInputKind.EntriesFetched, item: entries);

    internal static RaftInput TransferLeader(MemberId target) => new(RaftInputKind.TransferLeader, target.Value);

    internal static RaftInput Status(Completion<RaftStatus> result) =>
        new(RaftInputKind.Status, item: result);
}

/// <summary>Entries that were read from the log's segments; empty if they cannot be read.</summary>
/// <param name="Range">The requested range; the entries are its beginning.</param>
/// <param name="Entries">The entries that were read.</param>
internal sealed record FetchedEntries(EntryRange Range, ReadOnlyMemory<Entry> Entries);

/// <summary>The cases of <see cref="RaftInput"/>.</summary>
internal enum RaftInputKind
{
    /// <summary>A request to propose.</summary>
    Proposal,

    /// <summary>A request that only the leader of one term may propose; never forwarded.</summary>
    LeaderProposal,

    /// <summary>A change of members to propose.</summary>
    ConfChangeProposal,

    /// <summary>A linearizable read that needs a read index.</summary>
    Read,

    /// <summary>One tick.</summary>
    Tick,

    /// <summary>Several steps of raft's time at once.</summary>
    AdvanceTicks,

    /// <summary>Starts an election now, unless there is a leader or this member is already a candidate.</summary>
    Campaign,

    /// <summary>The applier has applied a batch, and sometimes made the source of a snapshot.</summary>
    Applied,

    /// <summary>The log loop has completed a write.</summary>
    Written,

    /// <summary>The applier has validated a committed conf change: put it into force.</summary>
    ApplyConfChange,

    /// <summary>A message from another member.</summary>
    Message,

    /// <summary>A proposal that another member forwards.</summary>
    PeerProposal,

    /// <summary>A message to a member was not delivered.</summary>
    Unreachable,

    /// <summary>Everything before a term is applied.</summary>
    TermStarted,

    /// <summary>The process of a member is gone.</summary>
    Disconnected,

    /// <summary>The sending of a snapshot to a member ended.</summary>
    SnapshotSent,

    /// <summary>Entries that followers lack were read from the log's segments.</summary>
    EntriesFetched,

    /// <summary>Transfer leadership to a member.</summary>
    TransferLeader,

    /// <summary>Something has changed that may move the lead.</summary>
    LookAtLead,

    /// <summary>A request for raft's status.</summary>
    Status,
}
