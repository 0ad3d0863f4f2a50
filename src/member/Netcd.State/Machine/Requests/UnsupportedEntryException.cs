using Netcd.Base;

namespace Netcd.State.Machine.Requests;

/// <summary>
/// The log contains a request that this release cannot carry out. If it continued without it, this member's data would
/// differ from the others'.
/// </summary>
public sealed class UnsupportedEntryException(LogIndex index, InternalRequestKind kind)
    : Exception($"log entry {index}: cannot apply a request of kind {kind}");
