using System.Diagnostics;

namespace Netcd.Load.Stalls;

/// <summary>The time between two timestamps of <see cref="Stopwatch"/>.</summary>
internal readonly record struct Spell(long Began, long Ended)
{
    public double Milliseconds => Stopwatch.GetElapsedTime(Began, Ended).TotalMilliseconds;

    /// <summary>Joins the spells that overlap.</summary>
    public static List<Spell> Union(IEnumerable<Spell> spells)
    {
        List<Spell> joined = [];
        foreach (var spell in spells.OrderBy(spell => spell.Began))
        {
            if (joined is [.., var last] && spell.Began <= last.Ended)
            {
                joined[^1] = last with { Ended = Math.Max(last.Ended, spell.Ended) };
            }
            else
            {
                joined.Add(spell);
            }
        }

        return joined;
    }

    /// <summary>Returns the milliseconds of this spell that lie in any of the others.</summary>
    public double CoveredBy(IEnumerable<Spell> others)
    {
        var (began, ended) = this;
        return Union(others.Where(other => other.Ended > began && other.Began < ended))
            .Sum(other => new Spell(Math.Max(began, other.Began), Math.Min(ended, other.Ended)).Milliseconds);
    }
}
