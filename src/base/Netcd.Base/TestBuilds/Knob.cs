using System.Runtime.CompilerServices;

namespace Netcd.Base.TestBuilds;

/// <summary>
/// A limit that a simulation makes small, so that it is crossed thousands of times. A released program has the usual
/// value, as a constant. Declare a knob as a property with an expression body, never as a field: each seed draws anew.
/// </summary>
public static class Knob
{
    /// <summary>Gives a knob's value from its name, its least and its usual value. Only test builds call it.</summary>
    public static Func<string, long, long, long>? Draw { get; set; }

    /// <param name="usual">The value in production.</param>
    /// <param name="least">The smallest value with which the code must still be right.</param>
    /// <param name="name">Identifies the knob, so it must be unique.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long Of(long usual, long least, [CallerMemberName] string name = "") =>
        TestBuild.IsOn && Draw is { } draw ? draw(name, least, usual) : usual;

    /// <inheritdoc cref="Of(long, long, string)"/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Of(int usual, int least, [CallerMemberName] string name = "") =>
        (int)Of((long)usual, least, name);
}
