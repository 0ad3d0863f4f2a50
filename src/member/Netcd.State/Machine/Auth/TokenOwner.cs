namespace Netcd.State.Machine.Auth;

/// <summary>What the simple tokens of one user share, until the user is deleted or gets a new password.</summary>
internal sealed class TokenOwner(byte[] name)
{
    public byte[] Name { get; } = name;

    /// <summary>Number of tokens that are kept, including expired ones.</summary>
    public int Tokens { get; set; }

    public bool IsRevoked { get; set; }
}
