namespace Netcd.Doctor.Results;

/// <summary>The judgment of a cluster or a data directory.</summary>
public sealed record Diagnosis
{
    /// <param name="results">The results of the rules. Among findings of one severity, causes must come first.</param>
    /// <param name="healthy">The verdict if nothing is wrong.</param>
    /// <param name="accepted">The rules whose warnings count as notes. A critical finding cannot be accepted.</param>
    public Diagnosis(IEnumerable<RuleResult> results, string healthy, IReadOnlyCollection<string>? accepted = null)
    {
        var all = results.ToList();
        var found = all.OfType<Finding>().ToList();
        var known = found.FindAll(one => one.Severity == Severity.Warning && accepted?.Contains(one.Rule) == true);
        Findings =
        [
            .. found.Except(known).Where(static one => one.Severity != Severity.Note)
                .OrderBy(static one => -(int)one.Severity),
        ];
        Notes =
        [
            .. known.Select(static one => one with { Severity = Severity.Note, Summary = $"Accepted: {one.Summary}" }),
            .. found.Where(static one => one.Severity == Severity.Note),
        ];
        Skipped = [.. all.OfType<SkippedCheck>().Distinct()];
        Verdict = Findings.Count > 0
            ? Findings[0].Summary
            : healthy + Sentence("Accepted", known.Select(static one => one.Rule))
                + Sentence("Not checked", Skipped.Where(static one => one.IsEssential).Select(one => one.Subject));

        static string Sentence(string label, IEnumerable<string> items) =>
            string.Join("; ", items.Distinct()) is { Length: > 0 } list ? $" {label}: {list}." : "";
    }

    /// <summary>The answer to "what is wrong?", in plain words.</summary>
    public string Verdict { get; init; }

    /// <summary>The critical findings, then the warnings.</summary>
    public IReadOnlyList<Finding> Findings { get; private init; }

    public IReadOnlyList<Finding> Notes { get; private init; }

    public IReadOnlyList<SkippedCheck> Skipped { get; }

    /// <summary>Lines that say what was examined, such as one for each member.</summary>
    public IReadOnlyList<string> Facts { get; init; } = [];

    /// <summary>The severity of the first finding; <see cref="Severity.Note"/> if there is none.</summary>
    public Severity Severity => Findings.Count > 0 ? Findings[0].Severity : Severity.Note;

    /// <summary>The commands for the stops and starts that the findings ask for, if the layout is known.</summary>
    public IReadOnlyList<Remedy> Legend { get; private init; } = [];

    /// <summary>Returns the diagnosis with the commands of a layout; unchanged for null.</summary>
    public Diagnosis Fit(MemberControl? control)
    {
        if (control is null)
        {
            return this;
        }

        List<Finding> Fitted(IEnumerable<Finding> findings) =>
            [.. findings.Select(one => one with { Next = [.. one.Next.Select(control.Fit)] })];
        var findings = Fitted(Findings);
        return this with
        {
            Findings = findings,
            Notes = Fitted(Notes),
            Legend = control.Legend(findings.SelectMany(static one => one.Next).SelectMany(static one => one.Steps)),
        };
    }
}
