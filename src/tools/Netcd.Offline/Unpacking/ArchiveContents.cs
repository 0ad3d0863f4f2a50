using System.Text.RegularExpressions;
using Netcd.Base;
using Netcd.Disk;

namespace Netcd.Offline.Unpacking;

/// <summary>The snapshots and the files of members that were found in an archive. It chooses one store.</summary>
internal sealed partial class ArchiveContents(string archive, UnpackedFiles files)
{
    private const string Database = "snap/db";
    private const int NamesShownMax = 10;

    // By name in the archive. Only the first snapshot has a file, because a second one means that none is read.
    private readonly Dictionary<string, IDiskFile?> _snapshots = new(StringComparer.Ordinal);

    // By the folder that contains "snap" and "wal", and then by the name below it.
    private readonly Dictionary<string, Dictionary<string, IDiskFile>> _members = new(StringComparer.Ordinal);

    private readonly List<string> _others = [];

    /// <summary>Whether the user must choose, so that only the names of further snapshots matter.</summary>
    internal bool IsAmbiguous => _snapshots.Count > 1;

    internal static bool IsOfMember(string name) => MemberFile().IsMatch(name);

    /// <summary>Adds a file for which <see cref="IsOfMember"/> holds. As in tar, it replaces one of its name.</summary>
    internal void AddOfMember(string name, IDiskFile file)
    {
        var below = MemberFile().Match(name).Groups["below"].Value;
        var folder = name[..^below.Length].TrimEnd('/');
        _members.TryAdd(folder, new Dictionary<string, IDiskFile>(StringComparer.Ordinal));
        _members[folder][below] = file;
    }

    internal void AddSnapshot(string name, IDiskFile? file)
    {
        _snapshots[name] = IsAmbiguous ? null : file;
        if (IsAmbiguous && file is not null)
        {
            files.Remove(file);
        }
    }

    internal void AddOther(string name)
    {
        if (name.Length > 0 && _others.Count <= NamesShownMax)
        {
            _others.Add(name);
        }
    }

    /// <summary>
    /// Returns the files of the only store, by their paths below the archive's. The caller closes them.
    /// </summary>
    /// <param name="entry">The entry that the user has chosen; empty if none.</param>
    /// <param name="entryFlag">The flag with which the user chooses.</param>
    /// <param name="needsLog">Whether a member's log must be in the archive.</param>
    /// <exception cref="OfflineException">There is no store, or there are several.</exception>
    internal List<(string Path, IDiskFile File)> Choose(string entry, string entryFlag, bool needsLog)
    {
        List<string> folders = [.. _members.Keys.Where(folder => _members[folder].ContainsKey(Database))];
        if (folders.Count + _snapshots.Count > 1)
        {
            List<string> names = [.. folders.Select(static name => name.Length > 0 ? name : "."), .. _snapshots.Keys];
            throw new OfflineException(
                $"{archive} holds {names.Count} snapshots or data directories. Choose one with --{entryFlag}: "
                + List(names));
        }

        if (_snapshots.Values.FirstOrDefault() is { } snapshot)
        {
            return [("", files.Take(snapshot))];
        }

        if (folders is not [var only])
        {
            throw new OfflineException(
                $"{archive} holds neither an etcd snapshot nor a data directory"
                + (entry.Length > 0 ? $" at {VisibleText.Of(entry)}" : "")
                + (_others.Count > 0 ? $". Its files: {List(_others)}" : ""));
        }

        var found = _members[only].ToList();
        if (needsLog && !found.Exists(IsLog))
        {
            // The member ran with --wal-dir.
            found.AddRange(_members.Values.Where(static member => member.Any(IsLog)).ToList() is [var other]
                ? other.Where(IsLog)
                : throw new OfflineException(
                    $"{archive} holds a member's database without its log, which may have later writes. "
                    + $"--{entryFlag}={VisibleText.Of($"{only}/{Database}".TrimStart('/'))} reads the database alone"));
        }

        return [.. found.Select(file => ($"/member/{file.Key}", files.Take(file.Value)))];
    }

    private static bool IsLog(KeyValuePair<string, IDiskFile> file) =>
        file.Key.EndsWith(".wal", StringComparison.Ordinal);

    private static string List(List<string> names) =>
        string.Join(", ", names.Take(NamesShownMax).Select(VisibleText.Of))
        + (names.Count > NamesShownMax ? ", ..." : "");

    // The names that members give to their files, except for the empty segment that is prepared as N.tmp.
    [GeneratedRegex(
        @"(^|/)(?<below>snap/(db|(db\.tmp\.|tmp)[0-9]+|[0-9a-f]{16}(\.snap\.db|-[0-9a-f]{16}\.snap(\.broken)?))"
            + @"|wal/[0-9a-f]{16}-[0-9a-f]{16}\.wal((\.[0-9]+)?\.broken)?)\z",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000)]
    private static partial Regex MemberFile();
}
