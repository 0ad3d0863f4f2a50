using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Wal.Records;
using Netcd.Wal.Segments;

namespace Netcd.Wal;

/// <content>Creating, opening, repairing and reading logs.</content>
public sealed partial class WriteAheadLog
{
    /// <summary>Whether the directory contains a log.</summary>
    public static bool Exists(IDisk disk, string directory) =>
        disk.DirectoryExists(directory) && SegmentList.All(disk, directory).Count > 0;

    /// <summary>
    /// Creates a log. Its first segment gets its name after everything is synced. The parent directory must exist.
    /// </summary>
    /// <param name="disk">The disk for the log.</param>
    /// <param name="directory">
    /// The log's directory. One that exists stays with all its files: it may be a link or a mount point.
    /// </param>
    /// <param name="metadata">Bytes written at the beginning of every segment.</param>
    /// <param name="options">Sizes; <see cref="WalOptions.Default"/> if null.</param>
    public static WriteAheadLog Create(
        IDisk disk, string directory, ReadOnlySpan<byte> metadata, WalOptions? options = null) =>
        Create(disk, directory, metadata, default, [], options);

    /// <summary>
    /// Creates a log that begins with a state and entries. After a crash it has them or does not exist.
    /// </summary>
    public static WriteAheadLog Create(
        IDisk disk,
        string directory,
        ReadOnlySpan<byte> metadata,
        in HardState state,
        ReadOnlySpan<Entry> entries,
        WalOptions? options = null)
    {
        options ??= WalOptions.Default;
        Invariant.Check(!Exists(disk, directory), $"{directory} already contains a log");
        Invariant.Check(entries.IsEmpty || entries[0].Index.Value == 1, $"a new log begins with {entries[0].Index}");
        Invariant.Check(state.Commit.Value <= (ulong)entries.Length, $"a new log lacks committed entry {state.Commit}");
        CheckConsecutive(entries);
        if (!disk.DirectoryExists(directory))
        {
            disk.CreateDirectory(directory);
            disk.SyncDirectory(Path.GetDirectoryName(directory) ?? "/");
        }

        SegmentPipeline.CheckNamesAreFree(disk, directory);
        var path = $"{directory}/{new SegmentName(0, LogIndex.Zero)}";
        var temporary = path + ".tmp";
        using (var file = disk.Open(temporary, DiskOpenMode.OpenOrCreate))
        {
            // Two members that were given one directory must not replace each other's log.
            if (!file.TryLock(DiskLock.OpenFileDescription) || Exists(disk, directory))
            {
                throw new IOException($"{path}: fileutil: file already locked");
            }

            var head = new RecordBuffer(crc: 0);
            head.AddCrc();
            head.AddMetadata(metadata);
            head.Add(WalSnapshot.Start);
            foreach (ref readonly var entry in entries)
            {
                head.Add(entry);
            }

            if (!state.IsEmpty)
            {
                head.Add(state);
            }

            file.SetLength(0);
            file.Allocate(options.SegmentSizeBytes);
            file.Write(0, head.Written);
            file.SyncData();
            disk.Rename(temporary, path);
        }

        disk.SyncDirectory(directory);
        return Open(disk, directory, WalSnapshot.Start, out _, options);
    }

    /// <summary>
    /// Reads a log from a snapshot on and opens it for appending. A torn end is cut off, after the segment was
    /// copied to <c>.broken</c>.
    /// </summary>
    /// <exception cref="CorruptionException">Damage that no torn write explains, with file and offset.</exception>
    /// <exception cref="IOException">A segment is locked by another process, or the disk failed.</exception>
    public static WriteAheadLog Open(
        IDisk disk,
        string directory,
        WalSnapshot start,
        out WalContent content,
        WalOptions? options = null,
        EntrySubstitute? substitute = null)
    {
        using var locked = Examine(disk, directory, start, options, substitute);
        content = locked.Content;
        return content.Damage is { } damage ? throw damage.ToException() : locked.Open();
    }

    /// <summary>
    /// Does the part of <see cref="Open"/> that changes nothing: locks the segments and reads them. The caller must
    /// decide what <see cref="WalContent.Damage"/> means for the member.
    /// </summary>
    /// <inheritdoc cref="Open" path="/exception"/>
    public static LockedLog Examine(
        IDisk disk, string directory, WalSnapshot start, WalOptions? options = null, EntrySubstitute? substitute = null)
    {
        var segments = OpenSegments(disk, directory, start.Index, DiskOpenMode.ReadWrite);
        try
        {
            var replay = new LogReplay(start) { Substitute = substitute };
            ReadSegments(segments, replay);
            replay.ReadTail(segments[^1]);
            return new LockedLog(
                replay.Content(),
                () =>
                {
                    RewriteUnsynced(segments, replay);
                    segments[^1].Sync();
                },
                () => Continue(disk, directory, options ?? WalOptions.Default, segments, replay),
                () => CloseAll(segments));
        }
        catch
        {
            CloseAll(segments);
            throw;
        }
    }

    /// <summary>Reads a log without locking or changing it; a torn end is left out.</summary>
    /// <param name="disk">Where it lies.</param>
    /// <param name="directory">The log's directory.</param>
    /// <param name="start">The snapshot to read from.</param>
    /// <param name="keepsData">Says which entries keep their data, to save memory; null: all do.</param>
    /// <exception cref="CorruptionException">As <see cref="Open"/>.</exception>
    public static WalContent Read(
        IDisk disk, string directory, WalSnapshot start, Predicate<Entry>? keepsData = null)
    {
        var segments = OpenSegments(disk, directory, start.Index, DiskOpenMode.Read);
        try
        {
            var replay = new LogReplay(start)
            {
                Substitute = (in Entry entry) => keepsData?.Invoke(entry) == false ? [] : null,
            };
            ReadSegments(segments, replay);
            replay.ReadTail(segments[^1]);
            var content = replay.Content();
            return content.Damage is { } damage ? throw damage.ToException() : content with { Repaired = false };
        }
        finally
        {
            CloseAll(segments);
        }
    }

    /// <summary>
    /// Returns the snapshots that a restart may use, oldest first: those recorded in the log and not above its last
    /// commit index. A .snap file without such a record is left over from a crash between writing the two.
    /// </summary>
    /// <param name="disk">The disk with the log.</param>
    /// <param name="directory">The log's directory.</param>
    /// <param name="oldest">
    /// The oldest snapshot of interest. Segments that only hold earlier entries are not read, because there may be
    /// gigabytes of them.
    /// </param>
    public static IReadOnlyList<WalSnapshot> ValidSnapshots(IDisk disk, string directory, LogIndex oldest = default) =>
        ValidSnapshots(disk, directory, oldest, out _);

    /// <summary>Does the same, and also returns the last commit index in the segments that were read.</summary>
    public static IReadOnlyList<WalSnapshot> ValidSnapshots(
        IDisk disk, string directory, LogIndex oldest, out LogIndex commit)
    {
        var segments = OpenSegments(disk, SegmentList.Since(disk, directory, oldest), directory, DiskOpenMode.Read);
        try
        {
            // No snapshot has the highest index, so none is compared with the start of reading.
            var nowhere = new WalSnapshot(new LogIndex(ulong.MaxValue), Term.Zero);
            var replay = new LogReplay(nowhere) { SkipsEntries = true };
            ReadSegments(segments, replay);
            commit = replay.State.Commit;
            return replay.ValidSnapshots();
        }
        finally
        {
            CloseAll(segments);
        }
    }

    private static WriteAheadLog Continue(
        IDisk disk, string directory, WalOptions options, List<Segment> segments, LogReplay replay)
    {
        var content = replay.Content();
        foreach (var wrong in content.WrongLengths)
        {
            segments.Single(segment => segment.Path == wrong.Path).Correct(wrong);
        }

        if (replay.HasTail)
        {
            BrokenCopy.Keep(disk, directory, segments[^1]);
        }

        RewriteUnsynced(segments, replay);
        segments[^1].ZeroToEnd(replay.Offset, options.SegmentSizeBytes);
        return new WriteAheadLog(disk, directory, options, segments, replay, content.Metadata.ToArray());
    }

    // After a crash or a failed sync, the last records may be in the page cache only. The caller must sync them before
    // anything depends on them.
    private static void RewriteUnsynced(List<Segment> segments, LogReplay replay)
    {
        CachedBytes.Rewrite(segments[^1].File, replay.SyncedOffset, replay.Offset - replay.SyncedOffset);
    }

    private static void ReadSegments(List<Segment> segments, LogReplay replay)
    {
        foreach (var segment in segments)
        {
            replay.Read(segment, isLast: ReferenceEquals(segment, segments[^1]));
        }
    }

    private static List<Segment> OpenSegments(IDisk disk, string directory, LogIndex start, DiskOpenMode mode) =>
        OpenSegments(disk, SegmentList.From(disk, directory, start), directory, mode);

    private static List<Segment> OpenSegments(
        IDisk disk, List<SegmentName> names, string directory, DiskOpenMode mode)
    {
        var segments = new List<Segment>();
        try
        {
            foreach (var name in names)
            {
                var path = $"{directory}/{name}";
                var segment = new Segment(name, path, disk.Open(path, mode), zeroedTo: long.MaxValue);
                segments.Add(segment);
                if (mode != DiskOpenMode.Read && !segment.File.TryLock(DiskLock.OpenFileDescription))
                {
                    throw new IOException($"{path}: fileutil: file already locked");
                }
            }
        }
        catch
        {
            CloseAll(segments);
            throw;
        }

        return segments;
    }

    private static void CloseAll(List<Segment> segments)
    {
        foreach (var segment in segments)
        {
            segment.Dispose();
        }
    }
}
