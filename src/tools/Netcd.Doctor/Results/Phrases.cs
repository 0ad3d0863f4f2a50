using System.Globalization;
using Netcd.Base.GoSyntax;

namespace Netcd.Doctor.Results;

/// <summary>Numbers, durations and lists as parts of sentences.</summary>
public static class Phrases
{
    public static string Number(double number) => number.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary>Returns "1 key" or "2,000 keys".</summary>
    public static string Count(double number, string noun) =>
        Number(number) is var text && text == "1" ? $"1 {noun}" : $"{text} {noun}s";

    public static string Bytes(double bytes) => HumanBytes.Format((ulong)Math.Max(0, bytes));

    public static string Percent(double share) => $"{Number(Math.Floor(share * 100))}%";

    public static string Duration(double seconds) => seconds switch
    {
        < 1 => $"{Number(seconds * 1000)} ms",
        < 10 => seconds.ToString("0.#", CultureInfo.InvariantCulture) + " s",
        < 120 => $"{Number(seconds)} s",
        < 2 * 3600 => Count(seconds / 60, "minute"),
        < 2 * 86400 => Count(seconds / 3600, "hour"),
        _ => Count(seconds / 86400, "day"),
    };

    public static string Time(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>Returns "a", "a and b" or "a, b and c".</summary>
    public static string List<T>(IEnumerable<T> items)
    {
        var words = items.Select(static item => $"{item}").ToList();
        return words.Count < 2 ? string.Concat(words) : $"{string.Join(", ", words[..^1])} and {words[^1]}";
    }

    /// <summary>Returns the list, followed by the verb in the form that fits it.</summary>
    public static string Subject<T>(IReadOnlyCollection<T> items, string one, string several) =>
        $"{List(items)} {(items.Count == 1 ? one : several)}";
}
