namespace Netcd.Kubernetes;

/// <summary>A resource: objects of one kind, as users name it and as the API server stores it.</summary>
/// <param name="Kind">The kind, such as <c>Pod</c>.</param>
/// <param name="ApiVersion">The version that kubectl prefers, such as <c>apps/v1</c>. Values may have another.</param>
/// <param name="Plural">The plural name, such as <c>pods</c>.</param>
/// <param name="Singular">The singular name, such as <c>pod</c>.</param>
/// <param name="ShortNames">The short names, such as <c>po</c>.</param>
/// <param name="IsNamespaced">Whether its objects belong to a namespace.</param>
/// <param name="Place">Path below the API server's prefix, such as <c>pods</c> or <c>services/specs</c>.</param>
public sealed record ResourceName(
    string Kind,
    string ApiVersion,
    string Plural,
    string Singular,
    IReadOnlyList<string> ShortNames,
    bool IsNamespaced,
    string Place)
{
    /// <summary>Whether each release of Kubernetes since 1.14 has the resource.</summary>
    public bool IsInEveryRelease { get; init; } = true;

    /// <summary>The API group, such as <c>apps</c>; empty for the core group.</summary>
    public string Group => ApiVersion.Contains('/', StringComparison.Ordinal) ? ApiVersion.Split('/')[0] : "";

    /// <summary>The version without the group, such as <c>v1</c>.</summary>
    public string Version => ApiVersion[(ApiVersion.IndexOf('/', StringComparison.Ordinal) + 1)..];
}
