using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Output;
using Netcd.Doctor.Results;
using Netcd.Offline.Salvaging;

namespace Netcd.Utl.Output;

/// <summary>Prints the report of a salvage, and the command that restores its snapshot.</summary>
internal static class SalvageOutput
{
    private const int DamageShown = 10;

    internal static void Print(ProgramConsole console, Report format, SalvageOptions options, SalvageReport report)
    {
        if (!format.IsText)
        {
            format.Record(json => Write(json, options, report));
            return;
        }

        console.Say($"Result: {NameOf(report.Verdict)}. " + report.Verdict switch
        {
            SalvageVerdict.Exact => $"The snapshot has every write up to entry {report.LastEntry}, where the log ends.",
            SalvageVerdict.Unverified => "Nothing is known to be lost, but not everything could be checked.",
            _ => "Some data is lost or uncertain, and the snapshot has no history.",
        });
        console.WriteLine($"Snapshot: {VisibleText.Of(options.Output)}");
        console.WriteLine(
            $"Contents: {Phrases.Count(report.Keys, "key")} at revision {report.Revision}, "
            + $"{Phrases.Count(report.Leases, "lease")}, authentication {(report.HasAuthentication ? "on" : "off")}");
        console.WriteLine(
            $"Made from: {report.Source}, and {Phrases.Number(report.ReplayedEntries)} later log entries");
        if (report.Damage.Count > 0)
        {
            var more = report.Damage.Count - DamageShown;
            console.Instruct(
                "Damage found:", report.Damage.Take(DamageShown).Concat(more > 0 ? [$"and {more} more"] : []));
        }

        Tell(console, "Lost:", report.Losses);
        Tell(console, "Not verified:", report.Unverified);
        PrintKeys(console, report);
        if (report.Others > 0)
        {
            console.Instruct(
                "This cluster has other members, which may have later writes. If one of them has sound files, use "
                + "those instead. Otherwise keep them stopped, and add them to the restored member on empty "
                + "directories.");
        }

        console.Instruct(
            "Keep the damaged files. Restore the snapshot with this command, which raises the revision and the term. "
            + "Then start the member on the new directory, whose owner must be the member's user."
            + (report.Self is { Name.Length: > 0 } ? "" : " First replace the words in capitals with its settings."),
            RestoreCommand(options, report));
    }

    private static string NameOf<T>(T value) where T : Enum => value.ToString().ToLowerInvariant();

    private static string MeaningOf(KeyDoubt doubt) => doubt switch
    {
        KeyDoubt.Missing => "left out, but may have existed",
        KeyDoubt.Damaged => "its value may be damaged",
        KeyDoubt.Revived => "from a loose page; may have been deleted",
        KeyDoubt.Guessed => "the outcome of its writes is guessed",
        _ => "a lost write may have changed or deleted it",
    };

    private static string RestoreCommand(SalvageOptions options, SalvageReport report) =>
        $"etcdutl restore --from={CommandText.Quote(options.Output)} "
        + $"--data-dir={CommandText.Quote($"{options.DataDirectory}.restored")} "
        + (options.WalDirectory is { } wal && !wal.StartsWith($"{options.DataDirectory}/", StringComparison.Ordinal)
            ? $"--wal-dir={CommandText.Quote($"{wal}.restored")} "
            : "")
        + $"--bump-revision={report.Bump} {CommandText.Alone(report.Self)}";

    private static void Tell(ProgramConsole console, string title, IReadOnlyList<string> sentences)
    {
        if (sentences.Count > 0)
        {
            console.Instruct(VisibleText.Of($"{title} {string.Join(' ', sentences)}"));
        }
    }

    private static void PrintKeys(ProgramConsole console, SalvageReport report)
    {
        if (report.UncertainFile is not { } file)
        {
            return;
        }

        console.WriteLine();
        console.Write(PlainTable.Format(
            ["uncertain keys", "kind", "doubt"],
            report.Uncertain.Select(static one => new[]
            {
                Phrases.Number(one.Keys), one.Kind.Length > 0 ? one.Kind : "-",
                $"{NameOf(one.Doubt)}: {MeaningOf(one.Doubt)}",
            })));
        var total = report.Uncertain.Sum(static one => one.Keys);
        console.Instruct(
            total > report.Examples.Count ? $"The first {report.Examples.Count} of them:" : "These are the keys:",
            report.Examples.Select(static one => $"{NameOf(one.Doubt)} {GoText.Quote(one.Key)}"));
        console.Instruct("This file lists them all:", file);
    }

    private static void Write(GoJsonWriter json, SalvageOptions options, SalvageReport report)
    {
        json.Name("result").String(NameOf(report.Verdict)).Name("snapshot").String(options.Output)
            .Name("source").String(report.Source).Name("replayedEntries").Number(report.ReplayedEntries)
            .Name("lastEntry").Number(report.LastEntry).Name("revision").Number(report.Revision)
            .Name("keys").Number(report.Keys).Name("leases").Number(report.Leases)
            .Name("authentication").Bool(report.HasAuthentication).Name("otherMembers").Number(report.Others);
        var lists = new[] { ("damage", report.Damage), ("lost", report.Losses), ("unverified", report.Unverified) };
        foreach (var (name, lines) in lists)
        {
            json.Name(name).BeginArray();
            lines.ToList().ForEach(line => json.String(line));
            json.EndArray();
        }

        json.Name("uncertain").BeginArray();
        foreach (var (kind, doubt, keys) in report.Uncertain)
        {
            json.BeginObject().Name("kind").String(kind).Name("doubt").String(NameOf(doubt)).Name("keys").Number(keys)
                .EndObject();
        }

        json.EndArray().Name("uncertainFile").String(report.UncertainFile ?? "")
            .Name("restore").String(RestoreCommand(options, report));
    }
}
