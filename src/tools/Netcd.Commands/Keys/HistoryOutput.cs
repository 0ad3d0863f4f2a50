using System.Globalization;
using System.Text;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine.Output;
using Netcd.Commands.Output;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Values;

namespace Netcd.Commands.Keys;

/// <summary>Prints each change of a key when it is added, and keeps only the last value.</summary>
/// <param name="report">The output.</param>
/// <param name="authors">Null if the user has given no access log.</param>
internal sealed class HistoryOutput(Report report, KeyAuthors? authors)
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
            report.Record(record => Write(record, change, authors?.Of(change)));
        }

        _last = change;
    }

    private static void Write(GoJsonWriter record, KeyChange change, KeyAuthor? author)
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

        if (author is not null)
        {
            record.Name("author").BeginObject().Name("time").String(GoTime.Precise(author.Time))
                .Name("user").String(author.User).Name("certificate").String(author.Certificate)
                .Name("address").String(author.Address).Name("method").String(author.Method).EndObject();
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

    public static string Who(KeyAuthor author)
    {
        var name = author.User.Length == 0 || author.User == author.Certificate ? author.Certificate
            : author.Certificate.Length == 0 ? author.User
            : $"{author.User} ({author.Certificate})";
        var client = name.Length > 0 ? $"{name} from {author.Address}" : author.Address;
        return VisibleText.Of(author.Method switch
        {
            "LeaseExpire" => $"the expiry of lease {author.Lease}",
            "LeaseRevoke" => $"{client}, who revoked lease {author.Lease}",
            _ => client,
        });
    }

    private static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.fff 'UTC'", CultureInfo.InvariantCulture);

    private void AddText(KeyChange change)
    {
        var origin = authors is null ? When(change)
            : authors.Of(change) is { } author ? $" at {Text(author.Time)} by {Who(author)}"
            : authors.HasLine(change) ? $"{When(change)} (author unknown: a restore may have repeated this revision)"
            : $"{When(change)} (not in the access log)";
        var text = new StringBuilder($"revision {change.Revision}{origin}: ");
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
        else if (_last is { IsDeletion: false, Key.Lease: not 0 })
        {
            text.Append(", no lease any more");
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
