using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Raft.Elections;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Membership;
using Netcd.Wal;

namespace Netcd.State.Directory.Boot;

/// <summary>
/// Decides at a start whether the log may have lost entries that the member has acknowledged, and what follows from
/// that. The signs are valid records behind damage, a database that is ahead of the log, and an earlier start's mark.
/// </summary>
public sealed class LogLoss(DirectoryOptions options, WalContent content)
{
    public const string TornMessage = "repaired the log: its last write was torn";
    public const string LengthMessage = "corrected a damaged length in the log; no entry is lost, but check the disk";
    public const string AbstainingMessage =
        "the log has lost entries that this member may have acknowledged; it does not campaign, and votes for no "
        + "member that may lack them, until a leader has sent them again";

    public const string ReportedReason = "a leader has counted on entries that this data directory lacks";

    // Nothing on the disk tells such a rollback from a wrong volume.
    private const string RollbackAdvice =
        "if all members are to go back to older copies of their data, stop them all, and delete member/lost-entries";

    private LossMark? _mark;
    private string _reason = "an earlier run has found the loss";

    /// <summary>
    /// For Raft; null if the member may vote as usual. One of two voters is no exception, because the lost entries may
    /// have added a third.
    /// </summary>
    internal LostEntries? Entries => _mark?.Entries;

    /// <summary>Touches no file.</summary>
    /// <exception cref="CorruptionException">Entries are lost, and no other member can have them.</exception>
    /// <exception cref="MemberStartException">The same, and only the database shows it.</exception>
    internal static LogLoss Judge(DirectoryOptions options, StoredMember stored)
    {
        var (content, database) = (stored.Content, stored.Database);
        var loss = new LogLoss(options, content);

        // With this flag the operator has accepted the loss.
        if (options.ForceNewCluster)
        {
            return loss;
        }

        // The lost entries may have added voters, which only the database would know.
        var last = content.Entries.Count > 0 ? content.Entries[^1].Index : stored.Start.Record.Index;
        var isBehind = database.ConsistentIndex > last;
        var voters = stored.Committed.View.Configuration.Voters.ToHashSet();
        if (isBehind)
        {
            voters.UnionWith(
                MembershipStore.Read(database).Members.Where(member => !member.IsLearner).Select(member => member.Id));
        }

        // With --unsafe-no-fsync, the operator has accepted that a crash loses entries.
        var (isAlone, isAccepted) = (voters.SetEquals([stored.Self]), options.Disk is UnsyncedDisk);
        var gap = $"the log ends at entry {last}, but the database has applied entry {database.ConsistentIndex}";
        if (isAlone && !isAccepted && content.Damage is { } fatal)
        {
            throw fatal.ToException();
        }

        // The files are from before the cluster grew. The member would lead a second cluster with the same ID. A longer
        // log has gone on under etcd, which leaves the mark in place.
        if (isAlone && stored.Loss is { Entries: { IsReported: true } reported } && last < reported.Index)
        {
            throw new MemberStartException(
                LostLogException.TextOf(reported.Index, last, options.Name, stored.Metadata.ClusterId)
                + $" (or, {RollbackAdvice})");
        }

        // It would skip new writes up to the database's entry.
        if (isAlone && isBehind)
        {
            throw new MemberStartException($"{gap}, and no other voter has the rest") { IsLogBehind = true };
        }

        if (isAlone || isAccepted)
        {
            return loss;
        }

        loss._mark = stored.Loss;
        if (stored.Loss is { Entries.IsReported: true })
        {
            loss._reason = ReportedReason;
        }

        if (content.Damage is { } damage)
        {
            var entries = damage.Last is var (term, index) ? new LostEntries(term, index) : LostEntries.Unknown;
            loss._mark = new LossMark(damage.Term, entries).With(loss._mark);
            loss._reason = $"{damage.Place}: {LogDamage.Problem}";
        }

        // A mark that reaches as far as the database explains why the log is behind it.
        if (isBehind && (loss._mark is null || loss._mark.Entries.Index < database.ConsistentIndex))
        {
            loss._mark = new LossMark(database.ConsistentTerm, LostEntries.Unknown).With(loss._mark);
            loss._reason = gap;
        }

        return loss;
    }

    /// <summary>
    /// Returns the state to start with. The member may have voted in the mark's term, so it must not vote in it again,
    /// nor follow the leader of an earlier one. A follower's vote for itself is never counted.
    /// </summary>
    internal HardState Restore(HardState state, MemberId self) =>
        _mark is { Term: var term } && term > Term.Zero
            && (term > state.Term || (term == state.Term && state.Vote.IsNone))
            ? state with { Term = term, Vote = self }
            : state;

    /// <summary>Call it before the log is cut.</summary>
    internal void Save(DataLayout layout)
    {
        if (_mark is null)
        {
            layout.LossMark.Delete(options.Disk);
        }
        else
        {
            _mark.Write(options.Disk, layout);
        }
    }

    /// <summary>Logs what opening the log has done.</summary>
    internal void Report(DataLayout layout)
    {
        foreach (var wrong in content.WrongLengths)
        {
            options.Log?.Log(RaftLogLevel.Warning, LengthMessage, ("damage", wrong.ToString()));
        }

        if (content is { Repaired: true, Damage: null })
        {
            options.Log?.Log(RaftLogLevel.Warning, TornMessage, ("path", layout.Wal));
        }

        if (_reason == ReportedReason)
        {
            options.Log?.Log(RaftLogLevel.Error, AbstainingMessage, ("reason", _reason), ("advice", RollbackAdvice));
        }
        else if (_mark is not null)
        {
            options.Log?.Log(RaftLogLevel.Error, AbstainingMessage, ("reason", _reason));
        }
        else if (content.Damage is { } damage)
        {
            options.Log?.Log(
                RaftLogLevel.Error,
                "cut off a damaged log; the entries after the damage are lost",
                ("at", damage.Place));
        }
    }
}
