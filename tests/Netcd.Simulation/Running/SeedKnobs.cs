using Netcd.Base;

namespace Netcd.Simulation.Running;

/// <summary>The values of the knobs in one run. Each depends on the seed and its name alone.</summary>
/// <param name="seed">The seed.</param>
/// <param name="usualPercent">How many of the knobs keep their usual value.</param>
internal sealed class SeedKnobs(ulong seed, int usualPercent)
{
    // Names are literals, so equal ones are one object.
    private readonly Dictionary<object, (long Usual, long Value)> _values = new(ReferenceEqualityComparer.Instance);

    public string Describe() => string.Join(
        ", ", _values.Where(knob => knob.Value.Value != knob.Value.Usual).Select(knob => $"{knob.Key}={knob.Value.Value}").Order());

    public long Draw(string name, long least, long usual)
    {
        if (_values.TryGetValue(name, out var known))
        {
            Invariant.Check(known.Usual == usual, $"two knobs are called {name}");
            return known.Value;
        }

        var prng = new Prng(name.Aggregate(seed, static (hash, letter) => (hash * 31) + letter));
        var value = prng.Percent(usualPercent) ? usual
            : prng.Percent(30) ? least
            : prng.Wild(least, Math.Min(usual, prng.Percent(85) ? least * 32 : usual));
        _values[name] = (usual, value);
        return value;
    }
}
