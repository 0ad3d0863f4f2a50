using System.Globalization;
using Netcd.Backup;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine.Output;
using Netcd.Commands.Output;
using Netcd.Offline.Continuous;

namespace Netcd.Ctl.Commands.Backups;

/// <summary>Prints what a backup can restore, and what is wrong with it.</summary>
internal sealed class BackupOutput(Report report)
{
    // A wrong key is the same problem in thousands of files.
    private const int AlikeShownMax = 3;

    public void List(BackupCatalog catalog)
    {
        if (report.IsText)
        {
            report.Text(Table(catalog.Spans) + Totals(catalog) + Problems(catalog.Problems));
        }
        else
        {
            report.Record(record => Write(record, catalog, catalog.Spans, catalog.Problems));
        }
    }

    public void Verdict(BackupCatalog catalog, BackupVerdict verdict)
    {
        if (!report.IsText)
        {
            report.Record(record =>
            {
                Write(record, catalog, verdict.Spans, verdict.Problems).Name("notDecrypted").Number(verdict.Unopened);
                if (verdict.Trial is var (restored, matched, unproven))
                {
                    record.Name("restoredSnapshots").Number(restored).Name("matchedHashes").Number(matched);
                    record.Name("unprovenSnapshots").Number(unproven);
                }
            });
            return;
        }

        report.Text(Table(verdict.Spans) + Totals(catalog) + Problems(verdict.Problems));
        if (verdict.Unopened > 0)
        {
            report.Text(
                $"{verdict.Unopened} encrypted files match their checksums. With --identity they are also decrypted\n");
        }

        if (verdict.Trial is { } trial)
        {
            report.Text(
                $"Restored {Counted(trial.Restored, "full snapshot")} with the later changes. The results match the "
                + $"cluster's own hash at {Counted(trial.Matched, "moment")}\n"
                + (trial.Unproven > 0 ? $"For {trial.Unproven} of the snapshots, the backup has no such hash\n" : ""));
        }

        report.Text((verdict.Problems.Count, verdict.Spans.Count) switch
        {
            (0, 0) => "",
            (0, _) => "The backup is sound\n",
            (_, 0) => "The backup is damaged\n",
            _ => "The backup is damaged. The table shows what can still be restored\n",
        });
    }

    private static string Totals(BackupCatalog catalog) =>
        $"\n{Counted(catalog.Snapshots.Count, "full snapshot")} and {Counted(catalog.Segments.Count, "segment")} "
        + $"of changes, {HumanBytes.Format((ulong)catalog.TotalBytes)}"
        + (catalog.Snapshots is [.., { IsEncrypted: true }] ? ", encrypted" : "")
        + (catalog.Clusters.All is [var only]
            ? $", of cluster {VisibleText.Of(only.Key)}\n"
            : string.Concat(catalog.Clusters.Describe().Prepend("").Select(static line => $"{VisibleText.Of(line)}\n")))
        + (catalog.Spans is [.., { BehindUntil: not null }]
            ? "The backup has not caught up with the cluster, so the times of its last revisions are not known\n"
            : "");

    private static string Counted(int count, string noun) => $"{count} {noun}{(count == 1 ? "" : "s")}";

    private static string Problems(IReadOnlyList<BackupProblem> problems) => string.Concat(
        problems.GroupBy(static one => one.Problem).SelectMany(static alike => alike.Take(AlikeShownMax)
            .Select(static one => $"{VisibleText.Of(one.ToString())}\n")
            .Concat(alike.Count() > AlikeShownMax
                ? [$"The same holds for {alike.Count() - AlikeShownMax} more, up to "
                    + $"{VisibleText.Of(alike.Last().File)}\n"]
                : [])));

    private static string Table(IReadOnlyList<RestorableSpan> spans)
    {
        List<string[]> rows = [];
        foreach (var (index, span) in spans.Index())
        {
            if (index > 0)
            {
                var (before, after) = (spans[index - 1].Last, span.First);
                rows.Add(["gap", TimeText.Of(before.Time), TimeText.Of(after.Time), Lost(before, after), "-"]);
            }

            rows.Add(
            [
                Text(span.Timeline), TimeText.Of(span.First.Time), TimeText.Of(span.Last.Time),
                $"{span.First.Revision}..{span.Last.Revision}", Text(span.Snapshots.Count),
            ]);
        }

        return rows.Count == 0
            ? "Nothing can be restored: there is no usable full snapshot\n"
            : PlainTable.Format(["timeline", "from", "until", "revisions", "snapshots"], rows);
    }

    private static string Lost(ClusterMoment before, ClusterMoment after) =>
        after.Revision > before.Revision + 1 ? $"{before.Revision + 1}..{after.Revision - 1}"
        : after.Revision < before.Revision ? "went back"
        : "-";

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private static GoJsonWriter Write(
        GoJsonWriter json, BackupCatalog catalog, IReadOnlyList<RestorableSpan> spans,
        IReadOnlyList<BackupProblem> problems)
    {
        json.Name("spans").BeginArray();
        foreach (var span in spans)
        {
            json.BeginObject().Name("timeline").Number(span.Timeline);
            json.Name("firstRevision").Number(span.First.Revision).Name("lastRevision").Number(span.Last.Revision);
            json.Name("from").String(GoTime.Precise(span.First.Time));
            json.Name("until").String(GoTime.Precise(span.Last.Time));
            json.Name("snapshots").BeginArray();
            span.Snapshots.ToList().ForEach(snapshot => json.String(snapshot.ToString()));
            json.EndArray().Name("clusterId").String(span.ClusterId ?? "").EndObject();
        }

        json.EndArray().Name("gaps").BeginArray();
        foreach (var (before, after) in spans.Zip(spans.Skip(1), static (one, next) => (one.Last, next.First)))
        {
            json.BeginObject().Name("afterRevision").Number(before.Revision);
            json.Name("beforeRevision").Number(after.Revision);
            json.Name("from").String(GoTime.Precise(before.Time)).Name("until").String(GoTime.Precise(after.Time))
                .EndObject();
        }

        json.EndArray().Name("problems").BeginArray();
        foreach (var problem in problems)
        {
            json.BeginObject().Name("file").String(problem.File).Name("problem").String(problem.Problem).EndObject();
        }

        return json.EndArray().Name("segments").Number(catalog.Segments.Count).Name("bytes").Number(catalog.TotalBytes);
    }
}
