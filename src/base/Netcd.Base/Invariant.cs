using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Netcd.Base;

/// <summary>
/// Checks conditions that only a bug in this program can violate. The checks stay on in production: a member stops at
/// the first violation, because continuing would spread the damage. Damaged data is reported with
/// <see cref="CorruptionException"/> instead.
/// </summary>
public static class Invariant
{
    /// <summary>Throws <see cref="InvariantException"/> when <paramref name="condition"/> is false.</summary>
    /// <param name="condition">The condition that must hold.</param>
    /// <param name="message">Describes the violation. A string handler, so the text is built only on failure.</param>
    public static void Check(
        [DoesNotReturnIf(false)] bool condition,
        [InterpolatedStringHandlerArgument(nameof(condition))] ref InvariantMessage message)
    {
        if (!condition)
        {
            Fail(message.ToString());
        }
    }

    /// <summary>Throws <see cref="InvariantException"/> with the condition's source text if it is false.</summary>
    public static void Check(
        [DoesNotReturnIf(false)] bool condition,
        [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        if (!condition)
        {
            Fail(text);
        }
    }

    [DoesNotReturn]
    [StackTraceHidden]
    public static void Fail(string message) => throw new InvariantException(message);
}
