using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Values;

/// <summary>
/// Describes the difference between two values in lines. A line starts with <c>+</c> if something was added, with
/// <c>-</c> if something was removed, and with <c>~</c> if a field has another value. Control characters are escaped.
/// </summary>
public static class ValueDifference
{
    /// <summary>Returns a line if two states of a key have different leases.</summary>
    public static string[] OfLeases(StoredKey? before, StoredKey after) => (before?.Lease ?? 0) == after.Lease ? []
        : before is null ? [$"+ (lease {LeaseText(after.Lease)})"]
        : [$"~ (lease {LeaseText(before.Lease)} -> {LeaseText(after.Lease)})"];

    public static string LeaseText(long lease) => lease == 0 ? "none" : $"{lease:x16}";

    /// <param name="before">The old value; null if there was none.</param>
    /// <param name="after">The new value.</param>
    public static IEnumerable<string> Lines(ValueContent? before, ValueContent after)
    {
        if (before is null)
        {
            return after.IsText ? LineDifference.Lines("", after.Text()) : [];
        }

        if (before.Bytes.Span.SequenceEqual(after.Bytes.Span))
        {
            return ["  (the same value)"];
        }

        if (before.Fields is { } old && after.Fields is { } present)
        {
            var lines = FieldDifference.Lines(old, present);
            return lines.Count > 0 ? lines : ["  (the same fields in other bytes)"];
        }

        return before.IsText && after.IsText
            ? LineDifference.Lines(before.Text(), after.Text())
            : [$"~ {before.Summary} -> {after.Summary}"];
    }
}
