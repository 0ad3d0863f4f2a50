namespace Netcd.Offline.Salvaging;

/// <summary>Collects the sentences of a <see cref="SalvageReport"/>, from which its verdict follows.</summary>
internal sealed class SalvageNotes
{
    private const int RangesShown = 10;

    internal List<string> Damage { get; } = [];

    internal List<string> Losses { get; } = [];

    internal List<string> Unverified { get; } = [];

    internal SalvageVerdict Verdict =>
        Losses.Count > 0 ? SalvageVerdict.Partial
        : Unverified.Count > 0 ? SalvageVerdict.Unverified
        : SalvageVerdict.Exact;

    /// <summary>Lists ranges such as "5, 7 to 9".</summary>
    internal static string Ranges(IReadOnlyCollection<(string First, string Last)> ranges) =>
        string.Join(", ", ranges.Take(RangesShown).Select(
            static range => range.First == range.Last ? range.First : $"{range.First} to {range.Last}"))
        + (ranges.Count - RangesShown is > 0 and var more ? $", and {more} more up to {ranges.Last().Last}" : "");
}
