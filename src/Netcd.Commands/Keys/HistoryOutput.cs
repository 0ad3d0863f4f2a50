using System.Globalization;
using System.Text;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine.Output;
using Netcd.Commands.Output;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Values;

namespace Netcd.Commands.Keys;

/// <summary>Prints each change of a key when it is added, and keeps only the last value.</summary>
internal sealed class HistoryOutput(Report report)
{
    private KeyChange? _last;
    private ValueContent? _lastContent;

    public void Add(KeyChange change)
    {
        if (report.IsText)
        {
            AddText(change);
        }
        else
        {
            report.Record(record => Write(record, change));
        }

        _last = change;
    }

    private static void Write(GoJsonWriter record, KeyChange change)
    {
        record.Name("revision").Number(change.Revision).Name("type").String(change.IsDeletion ? "DELETE" : "PUT");
        if (change.Time is { } time)
        {
            record.Name("time").String(GoTime.Precise(time));
        }

        if (change.NotBefore is { } notBefore)
        {
            record.Name("notBefore").String(GoTime.Precise(notBefore));
        }

        if (!change.IsDeletion)
        {
            record.Name("createRevision").Number(change.Key.CreateRevision);
            record.Name("version").Number(change.Key.Version).Name("lease").Number(change.Key.Lease);
            Report.WriteValue(record.Name("value"), change.Key.Value.Span);
        }
    }

    private static string When(KeyChange change) => change switch
    {
        { NotBefore: { } first, Time: { } last } => $" between {Text(first)} and {Text(last)}",
        { Time: { } time } => $" at {Text(time)}",
        _ => "",
    };

    private static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.fff 'UTC'", CultureInfo.InvariantCulture);

    private void AddText(KeyChange change)
    {
        var text = new StringBuilder($"revision {change.Revision}{When(change)}: ");
        if (change.IsDeletion)
        {
            _lastContent = null;
            report.Text(text.Append("deleted\n").ToString());
            return;
        }

        var content = ValueContent.Read(change.Key.Value);
        text.Append(change.Key.Version == 1 ? "created" : $"version {change.Key.Version}");
        text.Append($", {content.Summary}");
        if (change.Key.Lease != 0)
        {
            text.Append($", lease {change.Key.Lease:x16}");
        }

        // The previous version is missing because it has been compacted.
        if (change.Key.Version > 1 && (_last is null || _last.Key.Version != change.Key.Version - 1))
        {
            text.Append(", older versions are compacted");
            _lastContent = null;
        }

        text.Append('\n');
        foreach (var line in ValueDifference.Lines(_lastContent, content))
        {
            text.Append("  ").Append(line).Append('\n');
        }

        _lastContent = content;
        report.Text(text.ToString());
    }
}
