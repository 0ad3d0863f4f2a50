namespace Netcd.Inspect.Cluster.Checking;

/// <summary>Something that is wrong with an object.</summary>
/// <param name="Kind">One of <see cref="Kinds"/>.</param>
/// <param name="Key">The object's key.</param>
/// <param name="Namespace">Its namespace; empty if it has none.</param>
/// <param name="Name">Its resource and name, such as <c>pods/web</c>.</param>
/// <param name="Detail">What is wrong.</param>
public sealed record ObjectProblem(string Kind, string Key, string Namespace, string Name, string Detail)
{
    public const string Undecodable = "undecodable";
    public const string Undecryptable = "undecryptable";
    public const string Stuck = "stuck";
    public const string Orphaned = "orphaned";

    public static IReadOnlyList<string> Kinds { get; } = [Undecodable, Undecryptable, Stuck, Orphaned];
}
