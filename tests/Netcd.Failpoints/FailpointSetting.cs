namespace Netcd.Failpoints;

/// <summary>The terms of one failpoint, joined by <c>-></c>. The first one that applies is used. Thread safe.</summary>
internal sealed class FailpointSetting(string text)
{
    private readonly FailpointTerm[] _terms = [.. text.Split("->").Select(term => new FailpointTerm(term))];
    private readonly Lock _gate = new();
    private int _count;

    public string Text => text;

    /// <summary>How often a term has applied.</summary>
    public int Count => Volatile.Read(ref _count);

    public FailpointTerm? Next()
    {
        lock (_gate)
        {
            var chosen = Array.Find(_terms, term => term.TryUse());
            _count += chosen is null ? 0 : 1;
            return chosen;
        }
    }
}
