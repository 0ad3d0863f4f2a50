using Netcd.Server.KeyValues;
using Netcd.Server.Observing;
using Netcd.Server.Requests;

namespace Netcd.Server.Apply;

/// <summary>The result of applying one entry. It is valid until the next one is applied, which reuses it.</summary>
internal sealed class EntryEffects
{
    /// <summary>The kind of the entry's request, if it has one.</summary>
    internal InternalRequestKind Request { get; set; }

    /// <summary>Whether the entry has a string that is not UTF-8.</summary>
    internal bool HasInvalidString { get; set; }

    /// <summary>The id of the request to answer; null if the entry has no answer.</summary>
    internal ulong? RequestId { get; set; }

    internal Refusal Refusal { get; set; }

    /// <summary>Revision for the answer's header; 0 means the store's.</summary>
    internal long Revision { get; set; }

    /// <summary>The answer after its header.</summary>
    internal BodyWriter Body { get; } = new();

    /// <summary>Null unless somebody observes the requests.</summary>
    internal WrittenKeys? Keys { get; set; }

    internal EffectKind Kind { get; set; }

    /// <summary>With <see cref="EffectKind.V2KeyDropped"/>: the key.</summary>
    internal string V2Path { get; set; } = "";

    /// <summary>With <see cref="EffectKind.VersionReplayed"/>: the version.</summary>
    internal string Version { get; set; } = "";

    /// <summary>With <see cref="EffectKind.Compaction"/>: set if the answer must wait until it has finished.</summary>
    internal (Task Finished, long Revision)? Physical { get; set; }

    internal void Clear()
    {
        Request = InternalRequestKind.None;
        HasInvalidString = false;
        RequestId = null;
        Kind = EffectKind.None;
        Body.Clear();
        Keys?.Clear();
    }
}
