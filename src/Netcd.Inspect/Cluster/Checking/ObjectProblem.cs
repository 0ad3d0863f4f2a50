namespace Netcd.Inspect.Cluster.Checking;

/// <summary>Something that is wrong with an object.</summary>
/// <param name="Kind">One of <see cref="Undecodable"/>, <see cref="Stuck"/> and <see cref="Orphaned"/>.</param>
/// <param name="Key">The object's key.</param>
/// <param name="Namespace">Its namespace; empty if it has none.</param>
/// <param name="Name">Its resource and name, such as <c>pods/web</c>.</param>
/// <param name="Detail">What is wrong.</param>
internal sealed record ObjectProblem(string Kind, string Key, string Namespace, string Name, string Detail)
{
    public const string Undecodable = "undecodable";
    public const string Stuck = "stuck";
    public const string Orphaned = "orphaned";

    public static IReadOnlyList<string> Kinds { get; } = [Undecodable, Stuck, Orphaned];
}
