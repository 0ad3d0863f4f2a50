using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Access;

/// <summary>The users and roles of a store.</summary>
/// <param name="Users">The users, each with the names of their roles.</param>
/// <param name="Roles">The roles, each with what it permits: read, write or readwrite, on a span of keys.</param>
/// <param name="LeftOut">The number of users and roles beyond the limit.</param>
public sealed record Accounts(
    IReadOnlyList<(string Name, IReadOnlyList<string> Roles)> Users,
    IReadOnlyList<(string Name, IReadOnlyList<(string Access, KeySpan Span)> Permissions)> Roles,
    int LeftOut)
{
    /// <summary>Whether clients must log in; null if that is unknown.</summary>
    public bool? IsEnabled { get; init; }
}
