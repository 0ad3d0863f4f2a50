using System.Globalization;
using Netcd.Base;
using Netcd.Disk;

namespace Netcd.State.Directory.Files;

/// <summary>
/// The range of the refused entries that the <see cref="DamageMark"/> no longer lists. No start replays them, but a
/// salvage may. It is the name of an empty file, <c>member/refused-FIRST-LAST</c>, so no write of it can be torn.
/// </summary>
public readonly record struct ForgottenRefusals(LogIndex First, LogIndex Last)
{
    private const string Prefix = "refused";

    private string Name => $"{Prefix}-{First.Value:x16}-{Last.Value:x16}";

    /// <summary>Returns null if the member has forgotten none.</summary>
    public static ForgottenRefusals? Read(IDisk disk, DataLayout layout) =>
        Around([.. Find(disk, layout).SelectMany(static range => (LogIndex[])[range.First, range.Last])]);

    /// <summary>Widens the range durably. Call it before the mark forgets these entries.</summary>
    public static void Add(IDisk disk, DataLayout layout, IReadOnlyCollection<LogIndex> entries)
    {
        if (Around(entries) is not { } added)
        {
            return;
        }

        if (Find(disk, layout) is [var known, ..])
        {
            var both = known with
            {
                First = LogIndex.Min(known.First, added.First),
                Last = LogIndex.Max(known.Last, added.Last),
            };
            if (both != known)
            {
                disk.Rename($"{layout.Member}/{known.Name}", $"{layout.Member}/{both.Name}");
            }
        }
        else
        {
            disk.Open($"{layout.Member}/{added.Name}", DiskOpenMode.Create).Dispose();
        }

        disk.SyncDirectory(layout.Member);
    }

    /// <summary>For a new log, in which the same indexes are other entries.</summary>
    internal static void Delete(IDisk disk, DataLayout layout)
    {
        Find(disk, layout).ForEach(range => disk.DeleteFile($"{layout.Member}/{range.Name}"));
        disk.SyncDirectory(layout.Member);
    }

    private static ForgottenRefusals? Around(IReadOnlyCollection<LogIndex> entries) =>
        entries.Count == 0 ? null : new(entries.Min(), entries.Max());

    private static List<ForgottenRefusals> Find(IDisk disk, DataLayout layout) =>
        disk.DirectoryExists(layout.Member) ? [.. disk.List(layout.Member).SelectMany(Parse)] : [];

    private static ForgottenRefusals[] Parse(string name) => name.Split('-') is [Prefix, var first, var last]
        && new ForgottenRefusals(Number(first), Number(last)) is var range && range.Name == name ? [range] : [];

    private static LogIndex Number(string text) =>
        new(ulong.TryParse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var value) ? value : 0);
}
