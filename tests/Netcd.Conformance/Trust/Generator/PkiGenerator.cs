namespace Netcd.Conformance.Trust.Generator;

/// <summary>Makes the PKI of a seed. Only the keys and the clock differ between two runs.</summary>
internal static class PkiGenerator
{
    /// <summary>All oddities. Seed 1 has only the first of them, seed 2 only the second, and so on.</summary>
    public static readonly IReadOnlyList<Oddity> Oddities =
    [
        .. DeployedOddities.All.Select(one => one.Oddity), .. FieldOddities.All, .. ExtensionOddities.All,
        .. NameOddities.All, .. SignatureOddities.All, .. PathOddities.All, .. FileOddities.All,
        .. RevocationOddities.All,
    ];

    private static readonly Oddity[] Weighted = [.. Oddities.SelectMany(one => Enumerable.Repeat(one, one.Weight))];

    public static Pki Make(int seed)
    {
        var pki = new Pki(seed);
        if (seed <= Oddities.Count)
        {
            pki.Apply(Oddities[seed - 1]);
            return pki;
        }

        for (var count = pki.Choose(1, 1, 1, 2, 2, 2, 2, 3); count > 0; count--)
        {
            pki.Apply(pki.Choose(Weighted));
        }

        if (pki.Percent(4))
        {
            pki.Apply(FileOddities.OwnPair);
        }

        return pki;
    }
}
