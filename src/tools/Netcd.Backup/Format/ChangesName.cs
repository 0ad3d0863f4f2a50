using System.Globalization;

namespace Netcd.Backup.Format;

/// <summary>The name of a segment: a file with the changes of some seconds.</summary>
/// <param name="Timeline">The unbroken history that it belongs to.</param>
/// <param name="Number">Its position in the timeline, from 1.</param>
/// <param name="First">Its first revision. If only leases changed, it is one more than the last.</param>
/// <param name="Last">Its last revision.</param>
/// <param name="End">No change in it was recorded later than this.</param>
/// <param name="Writer">The run of <c>backup run</c> that wrote it. Later runs have higher numbers.</param>
public sealed record ChangesName(int Timeline, long Number, long First, long Last, DateTimeOffset End, long Writer)
{
    private const string Extension = ".seg";

    /// <summary>Returns null if the text is not the name of a segment.</summary>
    public static ChangesName? Parse(string name) =>
        name.EndsWith(Extension, StringComparison.Ordinal)
        && name[..^Extension.Length].Split('/') is [var folder, var file]
        && file.Split('-') is ["changes", var numberText, var firstText, var lastText, var endText, ['w', .. var run]]
        && FileNames.TryReadTimeline(folder, out var timeline)
        && FileNames.TryReadNumber(numberText, out var number)
        && FileNames.TryReadNumber(firstText, out var first)
        && FileNames.TryReadNumber(lastText, out var last)
        && FileNames.TryReadTime(endText, out var end)
        && FileNames.TryReadNumber(run, out var writer)
        && first <= last + 1
        && new ChangesName(timeline, number, first, last, end, writer) is var parsed
        && parsed.ToString() == name
            ? parsed
            : null;

    public override string ToString() => FileNames.FolderOf(Timeline) + string.Create(
        CultureInfo.InvariantCulture,
        $"/changes-{Number:D8}-{First}-{Last}-{FileNames.Text(End)}-w{Writer}{Extension}");
}
