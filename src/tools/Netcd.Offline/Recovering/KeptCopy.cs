using System.Globalization;
using Netcd.Base.GoSyntax;
using Netcd.Disk;
using Netcd.State.Directory.Files;

namespace Netcd.Offline.Recovering;

/// <summary>
/// The copy of a member's files from before a recovery: <c>before-recover-N</c> in its data directory. It is a data
/// directory itself, with the log inside.
/// </summary>
internal sealed class KeptCopy(OfflineTools tools, DataLayout layout)
{
    private const string Prefix = DataLayout.RecoveryPrefix;
    private const int ChunkBytes = 1 << 20;

    // For the pages that the last entries change. The new log takes the place of the old one.
    private const long SpareBytes = 16 << 20;

    private readonly IDisk _disk = tools.Disk;

    /// <summary>Where the next copy is written.</summary>
    internal string Staged => $"{layout.Root}/{Prefix}unfinished";

    /// <summary>The name that the staged copy gets.</summary>
    internal string Next => $"{layout.Root}/{Prefix}{LastNumber + 1}";

    /// <summary>The copy of the recovery that has begun.</summary>
    internal DataLayout Current => _disk.DirectoryExists(Staged) ? new DataLayout(Staged, null)
        : LastNumber > 0 ? new DataLayout($"{layout.Root}/{Prefix}{LastNumber}", null)
        : throw new OfflineException(
            $"a recovery was interrupted, and its copy {layout.Root}/{Prefix}1 is gone. Put that folder back");

    internal bool Exists => LastNumber > 0;

    internal long Bytes => FilesOf(layout).Sum(LengthOf);

    private int LastNumber => _disk.List(layout.Root).Select(NumberOf).DefaultIfEmpty().Max();

    /// <summary>Returns the files that a start reads.</summary>
    internal IReadOnlyList<string> FilesOf(DataLayout place) =>
    [
        .. _disk.List(place.Snapshots).Where(IsStateFile).Select(name => $"{place.Snapshots}/{name}"),
        .. _disk.List(place.Wal).Where(IsSegment).Select(name => $"{place.Wal}/{name}").Where(_disk.FileExists),
    ];

    /// <summary>Writes and syncs the staged copy. After a failure, nothing of it is left.</summary>
    internal void Stage(CancellationToken cancellation)
    {
        Discard();
        if (Bytes + SpareBytes is var needed && _disk.FreeBytes(layout.Root) is var free && needed > free)
        {
            throw new OfflineException(
                $"a copy of the member needs {HumanBytes.Format((ulong)needed)}, but {layout.Root} has only "
                + $"{HumanBytes.Format((ulong)free)} free");
        }

        var copy = new DataLayout(Staged, null);
        try
        {
            _disk.CreateDirectory(copy.Snapshots);
            _disk.CreateDirectory(copy.Wal);
            Copy(FilesOf(layout), copy, cancellation);

            // It explains why the log of the copy is behind its database.
            LossMark.Read(_disk, layout)?.Write(_disk, copy);

            // A start or a salvage of the copy must refuse the entries that the member has refused.
            DamageMark.Read(_disk, layout).Write(_disk, copy);
            ForgottenRefusals.Add(
                _disk, copy, ForgottenRefusals.Read(_disk, layout) is var (first, last) ? [first, last] : []);
            Array.ForEach([copy.Snapshots, copy.Wal, copy.Member, copy.Root, layout.Root], _disk.SyncDirectory);
        }
        catch (Exception problem) when (problem is IOException or OperationCanceledException)
        {
            Discard();
            throw;
        }
    }

    /// <summary>Gives a staged copy its name, so that the next recovery keeps it.</summary>
    internal void Keep()
    {
        if (_disk.DirectoryExists(Staged))
        {
            _disk.Rename(Staged, Next);
        }

        _disk.SyncDirectory(layout.Root);
    }

    /// <summary>Replaces the member's database and snapshots with those of the copy.</summary>
    /// <param name="withLog">Whether to put the log back too. Otherwise the member has none afterwards.</param>
    internal void PutBack(bool withLog)
    {
        FilesOf(layout).ToList().ForEach(_disk.DeleteFile);
        Copy([.. FilesOf(Current).Where(path => withLog || !IsSegment(path))], layout, CancellationToken.None);
    }

    internal static bool IsSegment(string name) => name.EndsWith(".wal", StringComparison.Ordinal);

    private static bool IsStateFile(string name) => name == "db"
        || name.EndsWith(".snap", StringComparison.Ordinal) || name.EndsWith(".snap.db", StringComparison.Ordinal);

    private static int NumberOf(string name) => name.StartsWith(Prefix, StringComparison.Ordinal)
        && int.TryParse(name.AsSpan(Prefix.Length), NumberStyles.None, null, out var number)
            ? number
            : 0;

    private void Discard()
    {
        if (_disk.DirectoryExists(Staged))
        {
            _disk.DeleteDirectory(Staged);
        }
    }

    private long LengthOf(string path)
    {
        using var file = _disk.Open(path, DiskOpenMode.Read);
        return file.Length;
    }

    private void Copy(IReadOnlyList<string> paths, DataLayout target, CancellationToken cancellation)
    {
        var (done, total) = (0L, paths.Sum(LengthOf));
        var buffer = new byte[Math.Min(ChunkBytes, total + 1)];
        foreach (var path in paths)
        {
            using var from = _disk.Open(path, DiskOpenMode.Read);
            using var to = _disk.Open(
                $"{(IsSegment(path) ? target.Wal : target.Snapshots)}/{Path.GetFileName(path)}", DiskOpenMode.Create);
            for (var offset = 0L; from.Read(offset, buffer) is > 0 and var count; offset += count)
            {
                cancellation.ThrowIfCancellationRequested();
                to.Write(offset, buffer.AsSpan(0, count));
                to.BeginSync(offset, count);
                tools.Progress?.Invoke("copying", done += count, total);
            }

            to.SyncData();
        }
    }
}
