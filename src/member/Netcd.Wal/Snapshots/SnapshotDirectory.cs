using System.Globalization;
using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Wal.Segments;

namespace Netcd.Wal.Snapshots;

/// <summary>
/// The <c>.snap</c> files of a member, <c>%016x-%016x.snap</c> (term, then index), and the databases received from a
/// leader, <c>%016x.snap.db</c> (index). Only the methods for the start keep state; several loops may call the others.
/// Source: etcd's server/etcdserver/api/snap.
/// </summary>
/// <remarks>A start deletes received databases only after the snapshot files that could need them later.</remarks>
public sealed class SnapshotDirectory(IDisk disk, string directory, PhaseTimer? phases = null)
{
    private const string Suffix = ".snap";
    private const string DatabaseSuffix = ".snap.db";
    private const string BrokenSuffix = ".broken";
    private const int HexDigits = 16;

    // Files that LoadNewest could not read because the system reported an error.
    private readonly List<string> _unreadable = [];

    // Files that LoadNewest found damaged.
    private readonly List<string> _damaged = [];

    // Files that LoadNewest skipped because the log does not confirm them.
    private readonly List<string> _unconfirmed = [];

    /// <summary>The first error that the system reported for a file in <see cref="LoadNewest"/>.</summary>
    public Exception? ReadFailure { get; private set; }

    /// <summary>
    /// Writes a snapshot and syncs it. It becomes valid with the record that the log writes afterwards, so a file that
    /// a crash left incomplete is never used.
    /// </summary>
    public void Save(Snapshot snapshot)
    {
        Invariant.Check(!snapshot.IsEmpty);
        var path = PathOf(snapshot.Metadata.Term, snapshot.Metadata.Index);
        var timing = PhaseTimer.Start(phases);
        var encoded = SnapshotFileCodec.Encode(snapshot);
        timing.Next();
        using (var file = disk.Open(path, DiskOpenMode.Create))
        {
            file.Write(0, encoded);
            timing.Next();
            file.SyncData();
            timing.Next();
        }

        // An earlier attempt may have been cut short. HasFile would take its remains for damage to this file.
        if (disk.FileExists(path + BrokenSuffix))
        {
            disk.DeleteFile(path + BrokenSuffix);
        }

        disk.SyncDirectory(directory);
    }

    /// <summary>The lowest and highest index in the names of the files; zero if there is none.</summary>
    public (LogIndex Oldest, LogIndex Newest) IndexRange()
    {
        var (oldest, newest) = (new LogIndex(ulong.MaxValue), LogIndex.Zero);
        foreach (var index in Indexes())
        {
            (oldest, newest) = (LogIndex.Min(oldest, index), LogIndex.Max(newest, index));
        }

        return (LogIndex.Min(oldest, newest), newest);
    }

    /// <summary>Returns the indexes in the names of the <c>.snap</c> files.</summary>
    public IEnumerable<LogIndex> Indexes()
    {
        foreach (var name in disk.List(directory))
        {
            if (name.Length == (2 * HexDigits) + 1 + Suffix.Length
                && name.EndsWith(Suffix, StringComparison.Ordinal)
                && ulong.TryParse(
                    name.AsSpan(HexDigits + 1, HexDigits), NumberStyles.AllowHexSpecifier, null, out var index))
            {
                yield return new LogIndex(index);
            }
        }
    }

    /// <summary>Whether <see cref="LoadNewest"/> would return the snapshot at an index.</summary>
    public bool IsNewestUsable(IReadOnlyList<WalSnapshot> valid, LogIndex index) =>
        new SnapshotDirectory(disk, directory).LoadNewest(valid, [])?.Metadata.Index == index;

    /// <summary>Reads the file of a recorded snapshot from the device. Null if it is sound or gone.</summary>
    public CorruptionException? FindDamage(LogIndex index)
    {
        try
        {
            var end = $"-{index.Value:x16}{Suffix}";
            if (disk.List(directory).LastOrDefault(name => name.EndsWith(end, StringComparison.Ordinal)) is { } last)
            {
                Load($"{directory}/{last}", fromDevice: true);
            }

            return null;
        }
        catch (CorruptionException damage)
        {
            return damage;
        }
    }

    /// <summary>Whether a file was written for a record of the log, even one that is damaged.</summary>
    public bool HasFile(WalSnapshot record) =>
        PathOf(record.Term, record.Index) is var path
        && (disk.FileExists(path) || disk.DirectoryExists(path) || disk.FileExists(path + BrokenSuffix));

    /// <summary>Returns the newest readable snapshot that is recorded in the log, or null. Changes no file.</summary>
    /// <param name="valid">The log's snapshot records.</param>
    /// <param name="problems">Receives the reasons why newer files were skipped.</param>
    public Snapshot? LoadNewest(IReadOnlyList<WalSnapshot> valid, List<Exception> problems)
    {
        // A start looks again if it installs a repair or goes into quarantine. Only the last look counts.
        _unreadable.Clear();
        _damaged.Clear();
        _unconfirmed.Clear();
        ReadFailure = null;
        var names = disk.List(directory);
        for (var i = names.Count - 1; i >= 0; i--)
        {
            if (!SegmentName.HasForm(names[i], Suffix))
            {
                continue;
            }

            var path = $"{directory}/{names[i]}";
            try
            {
                var snapshot = Load(path);
                if (IsValid(valid, snapshot.Metadata))
                {
                    return snapshot;
                }

                _unconfirmed.Add(path);
            }
            catch (CorruptionException corruption)
            {
                problems.Add(corruption);
                _damaged.Add(path);
            }
            catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
            {
                problems.Add(problem);
                _unreadable.Add(path);
                ReadFailure ??= problem;
            }
        }

        return null;
    }

    /// <summary>
    /// Adds <c>.broken</c> to the names of the files that <see cref="LoadNewest"/> found damaged or could not read, for
    /// example because they belong to another user. Call this once the log has turned out to be complete without them.
    /// Under their old names they would block new snapshots.
    /// </summary>
    public void SetBrokenAside()
    {
        foreach (var path in _damaged.Concat(_unreadable))
        {
            disk.Rename(path, path + BrokenSuffix);
        }

        _damaged.Clear();
        _unreadable.Clear();
    }

    /// <summary>
    /// Deletes the files that <see cref="LoadNewest"/> skipped because the log does not confirm them. The log may have
    /// a record of one, which would become valid when the commit index passes it, without the database that belongs to
    /// it. Call this before those databases are deleted.
    /// </summary>
    public void DeleteUnconfirmed()
    {
        if (_unconfirmed.Count > 0)
        {
            _unconfirmed.ForEach(disk.DeleteFile);
            _unconfirmed.Clear();
            disk.SyncDirectory(directory);
        }
    }

    /// <summary>Path of the database received with the snapshot at an index, whether or not it exists.</summary>
    public string DatabasePath(LogIndex index) => $"{directory}/{index.Value:x16}{DatabaseSuffix}";

    /// <summary>Deletes the databases received with older snapshots, which were swapped in long ago.</summary>
    public void ReleaseDatabases(LogIndex index)
    {
        foreach (var name in disk.List(directory))
        {
            if (name.EndsWith(DatabaseSuffix, StringComparison.Ordinal)
                && ulong.TryParse(
                    name.AsSpan(0, name.Length - DatabaseSuffix.Length),
                    NumberStyles.AllowHexSpecifier,
                    null,
                    out var at)
                && name.Length == HexDigits + DatabaseSuffix.Length
                && at < index.Value)
            {
                disk.DeleteFile($"{directory}/{name}");
            }
        }
    }

    private static bool IsValid(IReadOnlyList<WalSnapshot> valid, SnapshotMetadata metadata)
    {
        foreach (var record in valid)
        {
            if (record.Index == metadata.Index && record.Term == metadata.Term)
            {
                return true;
            }
        }

        return false;
    }

    private string PathOf(Term term, LogIndex index) => $"{directory}/{term.Value:x16}-{index.Value:x16}{Suffix}";

    private Snapshot Load(string path, bool fromDevice = false)
    {
        if (disk.DirectoryExists(path))
        {
            throw new IOException($"read {path}: is a directory");
        }

        using var file = disk.Open(path, DiskOpenMode.Read);
        if (file.Length > Array.MaxLength)
        {
            throw new CorruptionException(path, $"the file is too large for a snapshot: {file.Length} bytes");
        }

        var content = new byte[file.Length];
        var read = fromDevice ? CachedBytes.ReadDevice(file, 0, content) : file.Read(0, content);
        return SnapshotFileCodec.Decode(path, content.AsSpan(0, read));
    }
}
