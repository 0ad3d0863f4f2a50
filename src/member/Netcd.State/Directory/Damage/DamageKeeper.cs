using Netcd.Base;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.State.Directory.States;
using Netcd.State.Machine.Apply;
using Netcd.Store.Checksums;

namespace Netcd.State.Directory.Damage;

/// <summary>
/// The one place where every finding of damage arrives. It makes the finding durable, and decides what follows: the
/// only voter goes on with its sound records, and any other member goes into quarantine (ADR 25). Thread safe.
/// </summary>
public sealed class DamageKeeper : IDamageSink, IKnownDamage
{
    // A database with more damaged records needs a restore, so the mark lists no more. Reads still check each.
    private const int RecordsMax = 1000;

    private readonly DirectoryOptions _options;
    private readonly DataLayout _layout;

    // Held while the mark changes. Only the lock of the state is acquired inside it.
    private readonly Lock _lock = new();
    private volatile DamageMark _mark = DamageMark.None;
    private volatile RepairObstacle _obstacle;
    private bool _isOverruled;

    public DamageKeeper(DirectoryOptions options, DataLayout layout, MemberStateKeeper state) =>
        (_options, _layout, State) = (options, layout, state);

    public DamageMark Mark => _mark;

    /// <summary>Why the database is not being repaired, as of the last attempt.</summary>
    public RepairObstacle Obstacle
    {
        get => _obstacle;
        set => _obstacle = value;
    }

    public bool GoesOn => State.ToleratesDamage;

    public IReadOnlyList<DamagedRecord> Known => _mark.Records;

    public bool LacksDatabase => State.LacksDatabase;

    public MemberStateKeeper State { get; }

    /// <summary>Whether no damage to the database is known.</summary>
    public bool IsDatabaseSound => _mark.Database is null && !State.IsQuarantined;

    /// <summary>Returns the damage to this member's files that has caused a failure; null if there is none.</summary>
    public static CorruptionException? CauseOf(Exception? failure) => failure switch
    {
        null => null,
        CorruptionException damage => EntryApplier.IsMalformedEntry(damage) ? null : damage,
        _ => CauseOf(failure.InnerException),
    };

    public bool Report(CorruptionException damage)
    {
        if (GoesOn)
        {
            Note(damage);
            return true;
        }

        if (_options.MayQuarantine)
        {
            State.EnterQuarantine(damage, () => TryMarkQuarantine(damage.Message));
        }

        return false;
    }

    /// <summary>Reports the failure of a read if damage has caused it. Returns whether the process can go on.</summary>
    public bool Survives(Exception failure) =>
        CauseOf(failure) is { } damage && (Report(damage) || State.IsClosingDatabase);

    public void FoundSound(LogIndex settled)
    {
        var wasDamaged = _mark.Database is not null;
        var isChanged = Change(mark =>
        {
            if (mark.IsQuarantined || (mark.Database is null && mark.Refused.All(index => index > settled)))
            {
                return mark;
            }

            return mark with { Database = null, Records = [], KnownSince = null, Refused = After(settled, mark) };
        });
        if (isChanged && wasDamaged)
        {
            _options.Log?.Log(RaftLogLevel.Information, "the database has no damaged record any more");
        }
    }

    /// <summary>Reads the mark. Call it once the data directory is locked.</summary>
    internal void Load() => Load(DamageMark.Read(_options.Disk, _layout));

    /// <summary>Takes a mark that was read already.</summary>
    public void Load(DamageMark mark)
    {
        _mark = mark;
        State.NoteDamage(mark.Database is not null);
    }

    /// <summary>Lets a start try the database in spite of a quarantine.</summary>
    internal void Overrule() => (_isOverruled, _mark) = (_mark.IsQuarantined, _mark with { IsQuarantined = false });

    /// <summary>Ends the quarantine for good, if such a start has succeeded.</summary>
    internal void StoreOverruling() => Change(mark => _isOverruled ? mark with { } : mark);

    /// <summary>Dates the damaged records that the start has found. Call it once the member's state is open.</summary>
    public void DateRecords() => Change(
        mark => mark is { Records.Count: > 0, KnownSince: null } ? mark with { KnownSince = State.Reached } : mark);

    /// <summary>Returns false if the mark has a quarantine already, or cannot be stored.</summary>
    internal bool TryMarkQuarantine(string reason)
    {
        var now = _options.Time.GetUtcNow();
        var isNew = Change(mark =>
            mark.IsQuarantined ? mark : mark with { Database = reason, IsQuarantined = true, FoundAt = now });
        if (isNew)
        {
            _options.Log?.Log(
                RaftLogLevel.Error,
                "the database is damaged; this member goes into quarantine, and serves no clients",
                ("damage", reason));
        }

        return isNew;
    }

    /// <summary>Lets the next start use the database. Returns false if that cannot be stored.</summary>
    public bool LiftQuarantine()
    {
        var isLifted = Change(mark =>
            mark with { Database = null, IsQuarantined = false, Records = [], KnownSince = null });
        if (isLifted)
        {
            _options.Log?.Log(RaftLogLevel.Warning, "the database matches its checksums again; check the disk");
        }

        return isLifted;
    }

    /// <summary>Notes what is wrong with the log or its snapshot file; null if nothing is any more.</summary>
    public void NoteLog(string? problem)
    {
        if (!Change(mark => (mark.Log is null) == (problem is null) ? mark : mark with { Log = problem }))
        {
            return;
        }

        if (problem is null)
        {
            _options.Log?.Log(RaftLogLevel.Information, "the log has no damaged file any more");
        }
        else
        {
            _options.Log?.Log(RaftLogLevel.Error, "the log is damaged; check the disk", ("damage", problem));
        }
    }

    public bool IsRefused(LogIndex index) => _mark.Refused is { Count: > 0 } refused && refused.Contains(index);

    public bool WasKnownBefore(LogIndex index, DamagedRecord record) =>
        _mark is var mark && index > mark.KnownSince && mark.Records.Contains(record);

    public void Refuse(LogIndex index, LogIndex settled) =>
        Change(mark => mark with { Refused = [.. After(settled, mark), index] }, mayFail: false);

    /// <summary>Changes the mark, and stores it. Returns whether it has changed.</summary>
    internal bool Change(Func<DamageMark, DamageMark> change, bool mayFail = true)
    {
        try
        {
            lock (_lock)
            {
                var changed = change(_mark);
                if (ReferenceEquals(changed, _mark))
                {
                    return false;
                }

                var forgotten = _mark.Refused.Except(changed.Refused).ToList();

                Load(changed);
                ForgottenRefusals.Add(_options.Disk, _layout, forgotten);
                changed.Write(_options.Disk, _layout);
                return true;
            }
        }
        catch (Exception problem) when (mayFail && State.IsOpen
            && problem is IOException or UnauthorizedAccessException)
        {
            State.Fail(problem);
            return false;
        }
    }

    private static LogIndex[] After(LogIndex settled, DamageMark mark) =>
        [.. mark.Refused.Where(index => index > settled)];

    private void Note(CorruptionException damage)
    {
        var record = damage as DamagedRecordException;
        var isNew = Change(mark =>
        {
            var reason = mark.Database ?? damage.Message;
            if (record is not null && mark.Records.Count < RecordsMax && !mark.Records.Contains(record.Record))
            {
                DamagedRecord[] records = [.. mark.Records, record.Record];
                return mark with { Database = reason, Records = records, KnownSince = State.Reached };
            }

            return mark.Database is null ? mark with { Database = reason } : mark;
        });
        if (isNew)
        {
            _options.Log?.Log(
                RaftLogLevel.Error,
                "the database is damaged, and no other voter has a copy; reads of the damaged part fail",
                ("damage", record is null ? damage.Message : $"{damage.Message}; its key is {record.Key}"));
            State.NoteNewDamage();
        }
    }
}
