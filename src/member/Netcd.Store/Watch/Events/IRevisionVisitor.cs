using Netcd.Base;

namespace Netcd.Store.Watch.Events;

/// <summary>Receives records of bucket <c>key</c>.</summary>
public interface IRevisionVisitor
{
    /// <summary>Handles one record; the span is valid during the call. False ends the visit.</summary>
    bool Visit(Revision revision, bool isTombstone, ReadOnlySpan<byte> storedKeyValue);
}
