using Netcd.Base;

namespace Netcd.Simulation.Running;

/// <summary>Random choices that simulations need.</summary>
internal static class Draws
{
    public static T Pick<T>(this Prng prng, IReadOnlyList<T> choices) => choices[prng.Next(choices.Count)];

    /// <summary>A number from <paramref name="least"/> to <paramref name="most"/>; each order of magnitude is as likely.</summary>
    public static long Wild(this Prng prng, long least, long most)
    {
        var (low, high) = (Math.Log(least + 1.0), Math.Log(most + 2.0));
        return Math.Clamp((long)Math.Exp(low + ((high - low) * prng.Next(1 << 20) / (1 << 20))) - 1, least, most);
    }

    /// <inheritdoc cref="Wild(Prng, long, long)"/>
    public static int Wild(this Prng prng, int least, int most) => (int)prng.Wild((long)least, most);

    /// <summary>A time between two numbers of milliseconds; each order of magnitude is as likely.</summary>
    public static TimeSpan WildTime(this Prng prng, double leastMilliseconds, double mostMilliseconds) =>
        TimeSpan.FromTicks(prng.Wild(
            (long)(leastMilliseconds * TimeSpan.TicksPerMillisecond), (long)(mostMilliseconds * TimeSpan.TicksPerMillisecond)));

    /// <summary>A generator of its own, whose draws do not shift those of the others.</summary>
    public static Prng Fork(this Prng prng) => new(prng.NextUInt64());
}
