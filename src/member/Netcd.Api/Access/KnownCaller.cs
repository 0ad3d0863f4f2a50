using Netcd.Grpc;
using Netcd.Store.Auth;

namespace Netcd.Api.Access;

/// <summary>
/// The metadata of an inner call whose user needs no token. The user's current permissions apply.
/// <see cref="CallerGate"/> knows it by its type, so no header of a client can claim it.
/// </summary>
internal sealed class KnownCaller(byte[] name) : IMetadata
{
    /// <summary>The member itself.</summary>
    public static readonly KnownCaller Root = new(AuthUser.Root.ToArray());

    public CallerIdentity Identity { get; } = new(name, null);

    public bool TryGetValue(string key, out ReadOnlySpan<byte> value)
    {
        value = default;
        return false;
    }
}
