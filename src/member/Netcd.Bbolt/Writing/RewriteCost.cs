namespace Netcd.Bbolt.Writing;

/// <summary>The new pages that a commit needs for the entries which stay next to deleted ones.</summary>
/// <param name="PageBytes">Bytes in single pages. Any free page can take one.</param>
/// <param name="RunBytes">Bytes in leaves of several pages. Each needs a run of free pages.</param>
public readonly record struct RewriteCost(long PageBytes, long RunBytes)
{
    /// <summary>Returns the sum of two costs.</summary>
    public RewriteCost Plus(RewriteCost other) => new(PageBytes + other.PageBytes, RunBytes + other.RunBytes);
}
