namespace Netcd.Api.Auditing;

/// <summary>
/// The authors of proposals that have not been applied. A proposal may be applied after its client has got a timeout,
/// or never, so authors are forgotten by age, in two generations. Thread safe.
/// </summary>
internal sealed class PendingAuthors(TimeProvider time)
{
    // Longer than any request may wait for its result.
    private static readonly TimeSpan GenerationTime = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();

    // Guarded by _gate.
    private Dictionary<ulong, Author> _young = [];
    private Dictionary<ulong, Author> _old = [];
    private long _youngSince = time.GetTimestamp();
    private uint _added;

    /// <summary>At least as many as a member lets wait. A full generation takes 10 MB.</summary>
    public const int GenerationMax = 256 * 1024;

    public void Add(ulong id, in Author author)
    {
        lock (_gate)
        {
            // Reading the clock costs as much as the rest.
            if (_young.Count >= GenerationMax
                || (++_added % 1024 == 0 && time.GetElapsedTime(_youngSince) >= GenerationTime))
            {
                (_old, _young, _youngSince) = (_young, [], time.GetTimestamp());
            }

            _young[id] = author;
        }
    }

    public bool TryTake(ulong id, out Author author)
    {
        lock (_gate)
        {
            return _young.Remove(id, out author) || (_old.Count > 0 && _old.Remove(id, out author));
        }
    }
}
