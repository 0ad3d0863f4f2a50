using System.Globalization;
using Netcd.Base;

namespace Netcd.Wal.Segments;

/// <summary>
/// <c>%016x-%016x.wal</c>: the sequence number, one more for each cut, and the index of the first entry that may be in
/// the file. Names sort by sequence.
/// </summary>
internal readonly record struct SegmentName(ulong Sequence, LogIndex FirstIndex)
{
    internal const string Suffix = ".wal";

    private const int HexDigits = 16;

    public override string ToString() => $"{Sequence:x16}-{FirstIndex.Value:x16}{Suffix}";

    internal static bool TryParse(string name, out SegmentName segment) => TryParse(name, Suffix, out segment);

    /// <summary>Whether a name has this form with a suffix. Snapshot files have it too, with term and index.</summary>
    internal static bool HasForm(string name, string suffix) => TryParse(name, suffix, out _);

    private static bool TryParse(string name, string suffix, out SegmentName segment)
    {
        segment = default;
        if (name.Length != (2 * HexDigits) + 1 + suffix.Length || name[HexDigits] != '-'
            || !name.EndsWith(suffix, StringComparison.Ordinal)
            || !TryParseHex(name.AsSpan(0, HexDigits), out var sequence)
            || !TryParseHex(name.AsSpan(HexDigits + 1, HexDigits), out var index))
        {
            return false;
        }

        segment = new SegmentName(sequence, new LogIndex(index));
        return true;
    }

    private static bool TryParseHex(ReadOnlySpan<char> digits, out ulong value) =>
        ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, null, out value);
}
