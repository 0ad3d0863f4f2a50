using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Netcd.TestKit;

/// <summary>
/// What one try of a wait has seen, for the message if it was the last try. The tests' clients note each answer here, and
/// a condition can note other values. Thread safe.
/// </summary>
public sealed class Seen
{
    private const int ValuesMax = 10;
    private const int LengthMax = 2000;

    private static readonly AsyncLocal<Seen?> Current = new();

    private readonly ConcurrentQueue<(string What, object? Value)> _values = new();

    /// <summary>Collects the values of the calling method from now on, and of all that it calls.</summary>
    public static Seen Begin() => Current.Value = new Seen();

    /// <summary>Returns the value. Inside a wait, it is also kept.</summary>
    public static T Note<T>(T value, [CallerArgumentExpression(nameof(value))] string what = "")
    {
        if (Current.Value?._values is { } values)
        {
            values.Enqueue((what, value));
            _ = values.Count > ValuesMax && values.TryDequeue(out _);
        }

        return value;
    }

    /// <summary>The newest values, each after a line break.</summary>
    public override string ToString() => string.Concat(_values.Select(one => $"\n{Shorten(one.What)}: {Shorten($"{one.Value}")}"));

    private static string Shorten(string text) =>
        text.Length <= LengthMax ? text : $"{text[..(LengthMax / 2)]} ... {text[^(LengthMax / 2)..]}";
}
