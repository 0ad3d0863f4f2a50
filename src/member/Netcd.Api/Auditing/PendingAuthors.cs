using Netcd.Base.TestBuilds;

namespace Netcd.Api.Auditing;

/// <summary>
/// The authors of proposals that have not been applied. Ids are consecutive, so the newest lie in a ring. A proposal
/// may be applied after its client has got a timeout, or never, so the authors that the ring displaces are forgotten by
/// age, in two generations. Thread safe.
/// </summary>
internal sealed class PendingAuthors(TimeProvider time)
{
    // Longer than any request may wait for its result.
    private static readonly TimeSpan GenerationTime = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();

    // Guarded by _gate. A free slot has id 0, which this member gives to no request.
    private readonly (ulong Id, Author Author)[] _ring = new (ulong, Author)[1 << AuthorRingBits];
    private Dictionary<ulong, Author> _young = [];
    private Dictionary<ulong, Author> _old = [];
    private long _youngSince = time.GetTimestamp();
    private uint _added;

    /// <summary>At least as many as a member lets wait. A full generation takes 10 MB.</summary>
    public const int GenerationMax = 256 * 1024;

    private static int AuthorRingBits => Knob.Of(11, least: 0);

    public void Add(ulong id, in Author author)
    {
        lock (_gate)
        {
            ref var slot = ref SlotOf(id);
            if (slot.Id != 0)
            {
                _young[slot.Id] = slot.Author;
            }

            slot = (id, author);

            // Reading the clock costs as much as the rest.
            if (_young.Count >= GenerationMax
                || (++_added % 1024 == 0 && time.GetElapsedTime(_youngSince) >= GenerationTime))
            {
                (_old, _young, _youngSince) = (_young, [], time.GetTimestamp());
            }
        }
    }

    public bool TryTake(ulong id, out Author author)
    {
        lock (_gate)
        {
            ref var slot = ref SlotOf(id);
            if (slot.Id != id || id == 0)
            {
                return _young.Remove(id, out author) || _old.Remove(id, out author);
            }

            (author, slot) = (slot.Author, default);
            return true;
        }
    }

    private ref (ulong Id, Author Author) SlotOf(ulong id) => ref _ring[(int)id & (_ring.Length - 1)];
}
