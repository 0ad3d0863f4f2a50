namespace Netcd.Conformance.Trust.Generator;

/// <summary>A kind of change to an ordinary PKI.</summary>
/// <param name="Name">The name in descriptions.</param>
/// <param name="Apply">Makes the change. Its random choices add themselves to the description.</param>
/// <param name="Weight">How often it is chosen, compared with the others.</param>
internal sealed record Oddity(string Name, Action<Pki> Apply, int Weight = 1);
