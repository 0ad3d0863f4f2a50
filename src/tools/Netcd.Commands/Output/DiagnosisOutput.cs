using System.Text;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Doctor.Results;

namespace Netcd.Commands.Output;

/// <summary>Prints a diagnosis, and ends the command with its exit code.</summary>
public static class DiagnosisOutput
{
    private const int Width = 100;
    private const string Indent = "               ";

    /// <param name="report">Where to print.</param>
    /// <param name="diagnosis">What to print.</param>
    /// <param name="beginsWithStep">Whether a text repeats the first step under the verdict, above long facts.</param>
    /// <exception cref="ExitException">
    /// There are findings: the code is 1 for warnings, and 2 for critical ones.
    /// </exception>
    public static void Print(Report report, Diagnosis diagnosis, bool beginsWithStep = false)
    {
        if (report.IsText)
        {
            report.Text(Text(diagnosis, beginsWithStep));
        }
        else
        {
            report.Record(json => Write(json, diagnosis));
        }

        if (diagnosis.Severity != Severity.Note)
        {
            throw new ExitException((int)diagnosis.Severity);
        }
    }

    /// <summary>Runs work before a diagnosis, whose errors must not end with the exit code of a verdict.</summary>
    /// <param name="code">The exit code to use instead.</param>
    /// <param name="work">The work.</param>
    public static async Task<T> PrepareAsync<T>(int code, Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (ExitException exit) when (exit.Code is (int)Severity.Warning or (int)Severity.Critical)
        {
            throw exit.HasMessage ? new ExitException(code, exit.Message) : new ExitException(code);
        }
    }

    private static string StatusOf(Diagnosis diagnosis) =>
        diagnosis.Findings.Count == 0 ? "healthy" : NameOf(diagnosis.Severity);

    private static string NameOf(Severity severity) => severity switch
    {
        Severity.Critical => "critical",
        Severity.Warning => "warning",
        _ => "note",
    };

    private static string Text(Diagnosis diagnosis, bool beginsWithStep)
    {
        var text = new StringBuilder();
        Line(text, $"{StatusOf(diagnosis).ToUpperInvariant()}: ", diagnosis.Verdict);
        Steps(text, beginsWithStep ? diagnosis.Findings.SelectMany(static one => one.Next).Take(1) : []);
        text.Append(diagnosis.Facts.Count > 0 ? "\n" : "");
        foreach (var fact in diagnosis.Facts)
        {
            Line(text, "  ", fact);
        }

        foreach (var finding in diagnosis.Findings.Concat(diagnosis.Notes))
        {
            Line(text.Append('\n'), $"{NameOf(finding.Severity)} [{finding.Rule}] ", finding.Summary);
            foreach (var (index, evidence) in finding.Evidence.Index())
            {
                Wrap(text, index == 0 ? "  evidence" : "", evidence);
            }

            Wrap(text, "  consequence", finding.Consequence);
            Steps(text, finding.Next);
        }

        foreach (var (index, step) in diagnosis.Legend.Index())
        {
            Line(text, index == 0 ? "\n" : "", step.Text);
            Line(text, "  $ ", $"{step.Command}");
        }

        text.Append(diagnosis.Skipped.Count > 0 ? "\nNot checked:\n" : "");
        foreach (var skipped in diagnosis.Skipped)
        {
            Line(text, "  ", $"{skipped.Subject}: {skipped.Reason}");
        }

        return text.ToString();
    }

    private static void Steps(StringBuilder text, IEnumerable<Remedy> steps)
    {
        foreach (var (index, step) in steps.Index())
        {
            Wrap(text, index == 0 ? "  next" : "", step.Text);
            if (step.Command is { } command)
            {
                Line(text, Indent + "  $ ", command);
            }
        }
    }

    // Names come from servers and from files of other people, so they must not control the terminal.
    private static void Line(StringBuilder text, string start, string rest) =>
        text.Append(start).Append(VisibleText.Of(rest)).Append('\n');

    private static void Wrap(StringBuilder text, string label, string sentences)
    {
        var lineStart = text.Length;
        text.Append(label.PadRight(Indent.Length - 1));
        foreach (var (index, word) in VisibleText.Of(sentences).Split(' ').Index())
        {
            if (index > 0 && text.Length - lineStart + 1 + word.Length > Width)
            {
                lineStart = text.Append('\n').Length;
                text.Append(Indent.AsSpan(1));
            }

            text.Append(' ').Append(word);
        }

        text.Append('\n');
    }

    private static void Write(GoJsonWriter json, Diagnosis diagnosis)
    {
        json.Name("status").String(StatusOf(diagnosis)).Name("verdict").String(diagnosis.Verdict);
        json.List("findings", diagnosis.Findings, finding => Write(json, finding));
        json.List("notes", diagnosis.Notes, note => Write(json, note));
        json.List("notChecked", diagnosis.Skipped, one =>
            json.BeginObject().Name("subject").String(one.Subject).Name("reason").String(one.Reason).EndObject());
        json.List("facts", diagnosis.Facts, fact => json.String(fact));
    }

    private static void Write(GoJsonWriter json, Finding finding)
    {
        json.BeginObject().Name("rule").String(finding.Rule).Name("severity").String(NameOf(finding.Severity))
            .Name("summary").String(finding.Summary);
        json.List("evidence", finding.Evidence, line => json.String(line));
        json.Name("consequence").String(finding.Consequence);
        json.List("next", finding.Next, step =>
        {
            json.BeginObject().Name("text").String(step.Text);
            (step.Command is { } command ? json.Name("command").String(command) : json).EndObject();
        });
        json.EndObject();
    }
}
