using System.Runtime.InteropServices;
using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Loops;

/// <summary>Is told of each request in the log that this member applies, before anybody gets its answer.</summary>
public interface IRequestObserver
{
    /// <summary>Called on any thread before the member proposes a request that no client has made.</summary>
    void ProposingOwn(ulong id);

    /// <summary>Called by the applier, so it must not block or throw.</summary>
    void Applied(in AppliedRequest request);
}

/// <summary>A request that has just been applied. It is valid only during the call.</summary>
[StructLayout(LayoutKind.Auto)]
public readonly ref struct AppliedRequest
{
    public required ulong Id { get; init; }

    public required InternalRequestKind Kind { get; init; }

    /// <summary>The entry's data: an InternalRaftRequest.</summary>
    public required ReadOnlySpan<byte> Data { get; init; }

    /// <summary>Whether it took effect. One that exceeds the quota does, although its client gets an error.</summary>
    public required bool IsCarriedOut { get; init; }

    /// <summary>The error that its client gets, if any.</summary>
    public Refusal Refusal { get; init; }

    /// <summary>The store's revision after it.</summary>
    public required long Revision { get; init; }

    public required WrittenKeys Keys { get; init; }
}
