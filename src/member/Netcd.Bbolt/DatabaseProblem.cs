namespace Netcd.Bbolt;

/// <summary>One problem found by the consistency check.</summary>
/// <param name="Page">The page; null if the problem does not concern a single page.</param>
/// <param name="Place">
/// The path to the page: the bucket and the pages from its root down. Empty if the problem is not in a tree.
/// </param>
/// <param name="Reason">A description of the problem.</param>
public sealed record DatabaseProblem(PageId? Page, string Place, string Reason)
{
    public override string ToString() => Page is { } page ? $"page {page}: {Reason}" : Reason;
}
