namespace Netcd.Store.Auth;

/// <summary>authpb.Role. Immutable: a change creates a new one.</summary>
/// <param name="Name">The name's bytes, which need not be UTF-8.</param>
/// <param name="Permissions">In the order in which they are stored.</param>
public sealed record AuthRole(byte[] Name, IReadOnlyList<AuthPermission> Permissions);
