using Netcd.Grpc;
using Netcd.Store.Auth;

namespace Netcd.Api.Access;

/// <summary>
/// The metadata of a write that the member makes in its own name, which is root. <see cref="CallerGate"/> knows it by
/// its type, so no header of a client can claim it.
/// </summary>
internal sealed class OwnAuthority : IMetadata
{
    public static readonly OwnAuthority Metadata = new();

    public static readonly CallerIdentity Identity = new(AuthUser.Root.ToArray(), null);

    private OwnAuthority()
    {
    }

    public bool TryGetValue(string key, out ReadOnlySpan<byte> value)
    {
        value = default;
        return false;
    }
}
