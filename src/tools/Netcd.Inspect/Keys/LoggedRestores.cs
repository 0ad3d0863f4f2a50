using System.Buffers.Text;

namespace Netcd.Inspect.Keys;

/// <summary>
/// The moments at which access logs show that their cluster went back to an earlier revision. Later revisions may then
/// exist twice, and a line alone does not say to which of the two a store belongs.
/// </summary>
internal sealed class LoggedRestores
{
    // In the merged logs of several members, lines overtake each other by less than this.
    private static readonly TimeSpan ShortestRestore = TimeSpan.FromMilliseconds(100);

    private readonly List<(DateTimeOffset Time, long Revision)> _restores = [];

    // Series of lines whose revisions rise, with the last revision of each.
    private readonly List<(DateTimeOffset Began, long Revision)> _series = [];

    // The time of the last line of the current series; null if there is none.
    private DateTimeOffset? _last;

    public void BeginFile() => _last = null;

    /// <summary>Looks at the start and the end of a line, which is much quicker than parsing it.</summary>
    public void Read(ReadOnlySpan<byte> line)
    {
        var start = "{\"time\":\""u8;
        if (!line.StartsWith(start) || !Utf8Parser.TryParse(line[start.Length..], out DateTimeOffset time, out _, 'O'))
        {
            return;
        }

        if (LastNumber(line, "\"revision\":"u8) is { } revision)
        {
            AddChange(time, revision);
        }
        else if (LastNumber(line, "\"restoredRevision\":"u8) is { } restored)
        {
            _restores.Add((time, restored));
            _last = null;
        }
    }

    /// <summary>The times of the restores after which a revision may have been used again.</summary>
    public List<DateTimeOffset> Before(long revision) =>
        [.. _restores.Where(restore => restore.Revision < revision).Select(static restore => restore.Time)];

    /// <summary>Whether the logs cover the time before a moment, and stay below a revision there.</summary>
    public bool StayBelow(long revision, DateTimeOffset moment) =>
        _series.Where(series => series.Began < moment).Max(static series => (long?)series.Revision) < revision;

    // In a key, a quote would be escaped.
    private static long? LastNumber(ReadOnlySpan<byte> line, ReadOnlySpan<byte> name) =>
        line.LastIndexOf(name) is >= 0 and var at && line[(at + name.Length)..] is var rest
        && Utf8Parser.TryParse(rest, out long number, out var length) && length < rest.Length
            ? number
            : null;

    private void AddChange(DateTimeOffset time, long revision)
    {
        if (_last is not null && revision >= _series[^1].Revision)
        {
            _series[^1] = (_series[^1].Began, revision);
        }
        else
        {
            // A new cluster, and a member of an earlier release, write no line about a restore.
            if (time - _last >= ShortestRestore)
            {
                _restores.Add((time, revision - 1));
            }

            _series.Add((time, revision));
        }

        _last = time;
    }
}
