namespace Netcd.Doctor.Results;

/// <summary>
/// Something that is wrong. Its texts may hold names that servers sent, so a printer must escape them.
/// </summary>
/// <param name="Rule">A name that programs can rely on, such as <c>no-quorum</c>.</param>
/// <param name="Severity">How urgent it is.</param>
/// <param name="Summary">One sentence that names the problem.</param>
public sealed record Finding(string Rule, Severity Severity, string Summary) : RuleResult
{
    public required IReadOnlyList<string> Evidence { get; init; }

    public required string Consequence { get; init; }

    public required IReadOnlyList<Remedy> Next { get; init; }
}
