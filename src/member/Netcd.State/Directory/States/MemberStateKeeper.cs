using Netcd.Base;
using Netcd.Scheduling;

namespace Netcd.State.Directory.States;

/// <summary>
/// Owns the state of a member from the opening of its files to their closing, and makes every transition. Other code
/// asks one question of it, and does not combine answers. Thread safe.
/// </summary>
/// <remarks>
/// <code>
/// Opening             ─▶ Joining, Abstaining, Quarantined
/// Abstaining          ─▶ Joining, Serving, EnteringQuarantine
/// Joining             ─▶ Serving, EnteringQuarantine
/// Serving             ◀▶ ServingWithDamage, Leaderless;  all three ─▶ EnteringQuarantine
/// EnteringQuarantine  ─▶ Reopening ─▶ Quarantined
/// Quarantined         ─▶ Reopening ─▶ Joining, after a repair
/// every state         ─▶ Removed, Stopping, Failed
/// </code>
/// To reopen, the owner of the member closes it, and opens a new one with a new keeper.
/// </remarks>
public sealed class MemberStateKeeper
{
    // Held during a transition. Nothing is called inside it.
    private readonly Lock _lock = new();
    private readonly Completion<bool> _ready = new();
    private readonly Completion<bool> _admission = new();
    private readonly Completion<bool> _withdrawal = new();
    private volatile Phase _phase;
    private volatile DatabaseState _database;
    private volatile bool _lacksEntries;
    private volatile bool _isLeaving;
    private volatile bool _hasServed;
    private volatile bool _isOnlyVoterAtStart;
    private volatile StateReactions? _reactions;
    private Exception? _failure;

    private enum Phase
    {
        Opening,
        Joining,
        Serving,
        Removed,
        Stopping,
    }

    private enum DatabaseState
    {
        Sound,
        DamagedButServing,
        Closing,
        Quarantined,
    }

    public MemberState Current => (_phase, _database) switch
    {
        _ when Failure is not null => MemberState.Failed,
        (Phase.Opening, _) => MemberState.Opening,
        (_, DatabaseState.Closing) => MemberState.EnteringQuarantine,
        (Phase.Stopping, _) => MemberState.Stopping,
        (Phase.Removed, _) => MemberState.Removed,
        _ when _isLeaving => MemberState.Stopping,
        (_, DatabaseState.Quarantined) => MemberState.Quarantined,
        (Phase.Joining, _) => _lacksEntries ? MemberState.Abstaining : MemberState.Joining,
        _ when _reactions?.HasLeader() == false => MemberState.Leaderless,
        (_, DatabaseState.DamagedButServing) => MemberState.ServingWithDamage,
        _ => MemberState.Serving,
    };

    /// <summary>Whether it must serve neither clients nor images, because its database is damaged.</summary>
    public bool IsQuarantined => _database >= DatabaseState.Closing;

    /// <summary>Whether it was opened in quarantine, on a stand-in for its database. That never changes.</summary>
    public bool LacksDatabase => _database == DatabaseState.Quarantined;

    /// <summary>Whether the quarantine has begun while it ran on its database, so that it must close.</summary>
    public bool IsClosingDatabase => _database == DatabaseState.Closing;

    /// <summary>Whether it has caught up since its start, and has not withdrawn since.</summary>
    public bool IsServing => _phase == Phase.Serving && MayServe;

    /// <summary>Whether it serves, or will once it has caught up.</summary>
    public bool MayServe => _phase < Phase.Removed && !IsQuarantined && Failure is null;

    /// <summary>Whether a stop should wait for its open calls.</summary>
    public bool MayFinishCalls => _hasServed && !IsQuarantined && Failure is null;

    /// <summary>Completes when it begins to serve. Fails or is canceled if it ends before that.</summary>
    public Task Ready => _ready.Task;

    /// <summary>
    /// Becomes true when it begins to serve, and false when it is clear that it will not. Clients wait for this.
    /// </summary>
    public Task<bool> Admission => _admission.Task;

    /// <summary>
    /// Completes when it is removed or enters a quarantine. Its clients must go to another member at once.
    /// </summary>
    public Task Withdrawal => _withdrawal.Task;

    /// <summary>The failure that stopped the member, if there was one.</summary>
    public Exception? Failure => Volatile.Read(ref _failure);

    /// <summary>True after a failure, too.</summary>
    public bool IsStopping => _phase == Phase.Stopping || Failure is not null;

    /// <summary>Whether a quorum can count on it to store entries, now and in a moment.</summary>
    public bool IsFitForQuorum => _phase < Phase.Removed && !_lacksEntries && !_isLeaving;

    /// <summary>False until the member's parts exist.</summary>
    internal bool IsOpen => _reactions is not null;

    /// <summary>Whether its files may be brought up to date when it closes.</summary>
    public bool MayWriteAtStop => Failure is null && !IsClosingDatabase;

    /// <summary>The last entry that may have been applied, now or before the start; null until it is open.</summary>
    internal LogIndex? Reached => _reactions?.Reached();

    public bool IsOnlyVoter => _reactions?.IsOnlyVoter() ?? _isOnlyVoterAtStart;

    /// <summary>Whether it goes on with damaged records, because nobody could repair its database.</summary>
    public bool ToleratesDamage => !IsQuarantined && IsOnlyVoter;

    /// <summary>Call it before the ports close, which would otherwise wait for those clients.</summary>
    public void TurnAwayWaitingClients() => _admission.TrySetResult(false);

    /// <summary>The start has read the log, and has changed no file yet.</summary>
    internal void NoteLog(bool isOnlyVoter, bool lacksEntries) =>
        (_isOnlyVoterAtStart, _lacksEntries) = (isOnlyVoter, lacksEntries);

    /// <summary>A leader has sent the lost entries again.</summary>
    public void NoteLogComplete() => _lacksEntries = false;

    /// <summary>The start goes on without the database.</summary>
    internal void OpenInQuarantine()
    {
        Invariant.Check(_phase == Phase.Opening, $"a running member gives up its database");
        _database = DatabaseState.Quarantined;
        TurnAwayWaitingClients();
    }

    /// <summary>The member's parts exist.</summary>
    public void Open(StateReactions reactions)
    {
        _reactions = reactions;
        Invariant.Check(TryAdvance(Phase.Joining), $"a member is opened twice");
    }

    /// <summary>The member has published itself, and may serve.</summary>
    public void Serve()
    {
        if (!IsQuarantined && TryAdvance(Phase.Serving))
        {
            _hasServed = true;
            _admission.TrySetResult(true);
            _ready.TrySetResult(true);
        }
    }

    /// <summary>Follows the mark of damage, unless the member is in quarantine.</summary>
    internal void NoteDamage(bool isDamaged)
    {
        lock (_lock)
        {
            if (!IsQuarantined)
            {
                _database = isDamaged ? DatabaseState.DamagedButServing : DatabaseState.Sound;
            }
        }
    }

    /// <summary>The only voter has stored a new finding.</summary>
    internal void NoteNewDamage() => _reactions?.DamageNoted();

    /// <summary>Does nothing if the member is in quarantine already.</summary>
    /// <param name="damage">The finding.</param>
    /// <param name="store">Makes it durable, and returns whether it has. Nothing is served meanwhile.</param>
    internal void EnterQuarantine(CorruptionException damage, Func<bool> store)
    {
        lock (_lock)
        {
            if (IsQuarantined)
            {
                return;
            }

            _database = DatabaseState.Closing;
        }

        if (store() && _reactions is { } reactions)
        {
            reactions.QuarantineBegun(damage);
            Withdraw();
        }
    }

    /// <summary>Returns false if the member knows of its removal already, or is stopping.</summary>
    public bool TryRemove()
    {
        var isNew = TryAdvance(Phase.Removed);
        if (isNew)
        {
            Withdraw();
        }

        return isNew;
    }

    /// <summary>A stop has begun. The member still hands over the lead, and finishes its calls.</summary>
    public void BeginLeaving() => _isLeaving = true;

    /// <summary>Its loops end.</summary>
    public void Stop()
    {
        TryAdvance(Phase.Stopping);
        TurnAwayWaitingClients();
        _ready.TrySetCanceled();
    }

    /// <summary>The member acknowledges nothing from now on.</summary>
    internal void Fail(Exception failure)
    {
        if (Interlocked.CompareExchange(ref _failure, failure, null) is null && _reactions is { } reactions)
        {
            reactions.Failed(failure);
            TurnAwayWaitingClients();
            _ready.TrySetException(failure);
        }
    }

    private void Withdraw()
    {
        TurnAwayWaitingClients();
        _withdrawal.TrySetResult(true);
    }

    // No phase comes back.
    private bool TryAdvance(Phase next)
    {
        lock (_lock)
        {
            if (_phase >= next)
            {
                return false;
            }

            _phase = next;
            return true;
        }
    }
}

/// <summary>What an opened member tells its <see cref="MemberStateKeeper"/>, and does after a transition.</summary>
/// <param name="IsOnlyVoter">Whether no other voter has a copy of the data.</param>
/// <param name="HasLeader">Whether it knows a leader.</param>
/// <param name="Reached">The last entry that may have been applied, now or before the start.</param>
/// <param name="DamageNoted">Called when the only voter has noted new damage.</param>
/// <param name="QuarantineBegun">Called once, when the member has to close its database.</param>
/// <param name="Failed">Called with the first failure, on the thread that found it.</param>
public sealed record StateReactions(
    Func<bool> IsOnlyVoter,
    Func<bool> HasLeader,
    Func<LogIndex> Reached,
    Action DamageNoted,
    Action<CorruptionException> QuarantineBegun,
    Action<Exception> Failed);
