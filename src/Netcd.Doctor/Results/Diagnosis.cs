namespace Netcd.Doctor.Results;

/// <summary>The judgment of a cluster or a data directory.</summary>
public sealed record Diagnosis
{
    /// <param name="results">The results of the rules. Among findings of one severity, causes must come first.</param>
    /// <param name="healthy">The verdict if nothing is wrong.</param>
    public Diagnosis(IEnumerable<RuleResult> results, string healthy)
    {
        var all = results.ToList();
        var found = all.OfType<Finding>().ToList();
        Findings =
            [.. found.Where(static one => one.Severity != Severity.Note).OrderBy(static one => -(int)one.Severity)];
        Notes = [.. found.Where(static one => one.Severity == Severity.Note)];
        Skipped = [.. all.OfType<SkippedCheck>().Distinct()];
        Verdict = Findings.Count > 0 ? Findings[0].Summary : healthy;
    }

    /// <summary>The answer to "what is wrong?", in plain words.</summary>
    public string Verdict { get; init; }

    /// <summary>The critical findings, then the warnings.</summary>
    public IReadOnlyList<Finding> Findings { get; }

    public IReadOnlyList<Finding> Notes { get; }

    public IReadOnlyList<SkippedCheck> Skipped { get; }

    /// <summary>Lines that say what was examined, such as one for each member.</summary>
    public IReadOnlyList<string> Facts { get; init; } = [];

    /// <summary>The severity of the first finding; <see cref="Severity.Note"/> if there is none.</summary>
    public Severity Severity => Findings.Count > 0 ? Findings[0].Severity : Severity.Note;
}
