using Netcd.Conformance.Trust.Probes;

namespace Netcd.Conformance.Trust;

/// <summary>The counts of a comparison. A whole PKI counts with the worst outcome of its questions.</summary>
internal sealed class TrustReport
{
    private const string WholePki = "PKIs";

    private readonly Dictionary<(string Row, TrustOutcome Outcome), int> _counts = [];

    public int Pkis => Enum.GetValues<TrustOutcome>().Sum(Count);

    public int Faults => Count(TrustOutcome.OtherDifference) + Count(TrustOutcome.AcceptedAlthoughGoRefuses);

    public int Count(TrustOutcome outcome) => _counts.GetValueOrDefault((WholePki, outcome));

    /// <summary>Counts the results of one PKI.</summary>
    public void Add(IReadOnlyList<TrustResult> results)
    {
        var cells = results.Select(result => (result.Question.ToString(), result.Outcome));
        foreach (var cell in cells.Append((WholePki, results.Max(result => result.Outcome))))
        {
            _counts[cell] = _counts.GetValueOrDefault(cell) + 1;
        }
    }

    public override string ToString()
    {
        string[] titles =
            ["both accept", "both refuse", "listed difference", "only netcd reads the file", "other difference", "accepted although Go refuses"];
        var rows = Enum.GetNames<TrustQuestion>().Append(WholePki).Select(row => $"{row,-12}" + string.Join(
            "  ", titles.Select((title, i) => $"{_counts.GetValueOrDefault((row, (TrustOutcome)i))}".PadLeft(title.Length))));
        return string.Join('\n', rows.Prepend($"{"",-12}{string.Join("  ", titles)}"));
    }
}
