using System.Text;
using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Traces;

/// <summary>
/// Finds out who wrote each revision of the objects that it is given in order. That is the manager with the latest
/// time in <c>managedFields</c>. But a write through the subresource <c>scale</c> leaves an entry without a time, so
/// objects with such an entry are compared with their previous revision.
/// </summary>
/// <remarks>
/// It remembers the previous revision of at most 100,000 such objects. For others, it names the manager without a time
/// together with the latest one.
/// </remarks>
/// <param name="kinds">Describes the objects.</param>
/// <param name="objectsMax">The most objects to remember. For others, it names both kinds of managers.</param>
public sealed class WriterTrail(KindTable kinds, int objectsMax = 100_000)
{
    private readonly Dictionary<string, Trace> _previous = new(StringComparer.Ordinal);
    private bool _hasForgotten;

    /// <summary>Returns the writer. Times are whole seconds, so the result can be "a or b".</summary>
    /// <param name="key">The object's key.</param>
    /// <param name="value">Its next value; empty for a deletion.</param>
    /// <param name="hasPrevious">Whether this trail was given the value before it.</param>
    /// <returns>Null if the value names no writer, or is not a readable object.</returns>
    public string? Next(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> value, bool hasPrevious)
    {
        var managers = WriterName.AllOf(value, kinds);
        var latest = managers.Max(static manager => manager.Time);
        var untimed = Names(managers.Where(static manager => manager.Time is null));
        var timed = Names(managers.Where(manager => manager.Time == latest));
        Trace? previous = null;
        if (_previous.Count > 0)
        {
            _previous.Remove(Encoding.Latin1.GetString(key), out previous);
        }

        if (untimed is null || latest is null)
        {
            return timed;
        }

        var isKnown = previous is not null || (hasPrevious && !_hasForgotten);
        var trace = new Trace(latest.Value, untimed, SizeOf(value));
        _hasForgotten |= _previous.Count >= objectsMax;
        if (_previous.Count < objectsMax)
        {
            _previous[Encoding.Latin1.GetString(key)] = trace;
        }

        return !isKnown ? Names(managers.Where(manager => manager.Time is null || manager.Time == latest))
            : previous is null ? untimed
            : latest > previous.Latest || (untimed == previous.Untimed && trace.Size == previous.Size) ? timed
            : untimed;
    }

    private static string? Names(IEnumerable<(string Name, DateTimeOffset? Time)> managers) =>
        string.Join(
            " or ",
            managers.Select(static manager => manager.Name).Distinct(StringComparer.Ordinal)
                .Order(StringComparer.Ordinal)) is { Length: > 0 } text
            ? text
            : null;

    // A custom resource can keep its number of replicas in any field of its spec, whose changes the generation counts.
    private string? SizeOf(ReadOnlyMemory<byte> value)
    {
        var content = ObjectReader.Read(value, kinds)?.Content;
        return ((content?["spec"] as JsonObject)?["replicas"] ?? (content?["metadata"] as JsonObject)?["generation"])
            ?.ToJsonString();
    }

    private sealed record Trace(DateTimeOffset Latest, string Untimed, string? Size);
}
