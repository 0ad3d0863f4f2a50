namespace Netcd.Store.Auth;

/// <summary>authpb.UserAddOptions.</summary>
/// <param name="NoPassword">Whether the user can only authenticate with a certificate.</param>
/// <param name="Unknown">Fields that this release does not know, unchanged, because etcd stores them too.</param>
public sealed record AuthUserOptions(bool NoPassword, byte[] Unknown)
{
    public static readonly AuthUserOptions None = new(false, []);
}
