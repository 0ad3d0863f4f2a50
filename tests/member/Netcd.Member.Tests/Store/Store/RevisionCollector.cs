using Netcd.Base;
using Netcd.Store.Watch.Events;

namespace Netcd.Store.Tests;

/// <summary>Collects the revisions that a walk over the history visits.</summary>
internal sealed class RevisionCollector : IRevisionVisitor
{
    public List<Revision> Revisions { get; } = [];

    public bool Visit(Revision revision, bool isTombstone, ReadOnlySpan<byte> storedKeyValue)
    {
        Revisions.Add(revision);
        return true;
    }
}
