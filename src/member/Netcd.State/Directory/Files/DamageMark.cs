using System.Globalization;
using System.Text;
using Netcd.Base;
using Netcd.Disk;
using Netcd.Store.Checkpoints;
using Netcd.Store.Checksums;

namespace Netcd.State.Directory.Files;

/// <summary>
/// The file <c>member/damage</c>: what a member has found, so that no restart forgets it. etcd ignores the file.
/// docs/formats/checksums.md describes its lines.
/// </summary>
public sealed record DamageMark
{
    /// <summary>The finding of a comparison with the other members, without its revision.</summary>
    public const string OutvotedText = "a majority of the voters has another hash at revision";

    private const string FirstLine = "netcd-damage 1";
    private const string LostText = "/damage cannot be read";
    private const int BytesMax = 1 << 20;
    private const int TextLengthMax = 500;

    /// <summary>The mark of a member without the file.</summary>
    public static DamageMark None { get; } = new();

    /// <summary>What is wrong with the database; null if nothing is.</summary>
    public string? Database { get; init; }

    /// <summary>Whether the member must not use its database.</summary>
    public bool IsQuarantined { get; init; }

    /// <summary>When the quarantine began.</summary>
    public DateTimeOffset FoundAt { get; init; }

    /// <summary>When the database was last replaced with a peer's; null if it never was.</summary>
    public DateTimeOffset? RepairedAt { get; init; }

    /// <summary>What is wrong with the log or its snapshot file; null if nothing is.</summary>
    public string? Log { get; init; }

    /// <summary>The damaged records that the only voter goes on with.</summary>
    public IReadOnlyList<DamagedRecord> Records { get; init; } = [];

    /// <summary>No later entry can have used one of those records; null if that is not known yet.</summary>
    public LogIndex? KnownSince { get; init; }

    /// <summary>The entries that it has refused because of them. A replay must refuse them too.</summary>
    public IReadOnlyList<LogIndex> Refused { get; init; } = [];

    /// <summary>Whether it stands in for a mark that could not be read, whose refusals are unknown.</summary>
    public bool IsLost => Database?.EndsWith(LostText, StringComparison.Ordinal) == true;

    /// <summary>
    /// Whether the damage is gone once the database matches its checksums. Data that a majority has outvoted matches
    /// them all along, and so does what a member has computed from a wrong index.
    /// </summary>
    public bool ShowsInChecksums => Database is { } text && !IsLost
        && !text.Contains(OutvotedText, StringComparison.Ordinal)
        && !text.Contains(CheckpointOptions.DifferenceText, StringComparison.Ordinal);

    public static DamageMark Lost(DataLayout layout) =>
        new() { Database = layout.Member + LostText, IsQuarantined = true };

    /// <summary>A mark that cannot be decoded is damage itself, and may have been that of a quarantine.</summary>
    public static DamageMark Read(IDisk disk, DataLayout layout) =>
        layout.DamageMark.Read(disk, BytesMax, isEmptyIfBad: true) is { } bytes ? Decode(bytes) ?? Lost(layout) : None;

    /// <summary>Stores it durably, or deletes the file if there is nothing to remember.</summary>
    public void Write(IDisk disk, DataLayout layout)
    {
        var bytes = Encode();
        if (bytes.AsSpan().SequenceEqual(None.Encode()))
        {
            layout.DamageMark.Delete(disk);
        }
        else
        {
            layout.DamageMark.Replace(disk, bytes);
        }
    }

    private static DamageMark? Decode(byte[] bytes)
    {
        var mark = None;
        try
        {
            foreach (var line in Encoding.UTF8.GetString(bytes).Split('\n'))
            {
                if (line.Split(' ', 2) is [var name, var rest])
                {
                    mark = mark.With(name, rest);
                }
            }
        }
        catch (Exception malformed) when (malformed is FormatException or OverflowException)
        {
            return null;
        }

        return mark.Encode().AsSpan().SequenceEqual(bytes) ? mark : null;
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private static DateTimeOffset Time(string text) =>
        DateTimeOffset.ParseExact(text, "u", CultureInfo.InvariantCulture);

    private static string OneLine(string text) =>
        string.Concat(text.Take(TextLengthMax).Select(static c => char.IsControl(c) ? ' ' : c));

    private DamageMark With(string name, string rest) => (name, rest.Split(' ')) switch
    {
        ("database", _) => this with { Database = rest },
        ("quarantined", _) => this with { IsQuarantined = true, FoundAt = Time(rest) },
        ("repaired", _) => this with { RepairedAt = Time(rest) },
        ("log", _) => this with { Log = rest },
        ("record", [var revision, var found, var expected]) =>
            this with { Records = [.. Records, new(Number(revision), (uint)Number(found), (uint)Number(expected))] },
        ("since", _) => this with { KnownSince = new LogIndex((ulong)Number(rest)) },
        ("refused", _) => this with { Refused = [.. Refused, new LogIndex((ulong)Number(rest))] },
        _ => this,
    };

    private byte[] Encode()
    {
        string?[] lines =
        [
            FirstLine,
            Database is null ? null : $"database {OneLine(Database)}",
            IsQuarantined ? $"quarantined {FoundAt:u}" : null,
            RepairedAt is null ? null : $"repaired {RepairedAt:u}",
            Log is null ? null : $"log {OneLine(Log)}",
            .. Records.Select(static record => $"record {record.Revision} {record.Found} {record.Expected}"),
            KnownSince is { } since ? $"since {since.Value}" : null,
            .. Refused.Select(static index => $"refused {index.Value}"),
        ];
        var text = Encoding.UTF8.GetBytes(string.Concat(lines.OfType<string>().Select(static line => line + "\n")));
        return [.. text, .. Encoding.ASCII.GetBytes($"crc {Crc32C.Update(0, text):x8}\n")];
    }
}
