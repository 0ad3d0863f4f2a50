namespace Netcd.State.Machine.Auth;

/// <summary>An issued token. It is no object, because a collection of very many would stop the member.</summary>
/// <param name="Secret">The characters before the dot.</param>
/// <param name="Owner">The user.</param>
/// <param name="Expiry">A timestamp.</param>
internal record struct SimpleToken(UInt128 Secret, TokenOwner Owner, long Expiry)
{
    public readonly bool IsValid(long now) => now <= Expiry && !Owner.IsRevoked;
}
