using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Requests;

namespace Netcd.State.Machine.Apply;

/// <summary>The result of applying one entry. It is valid until the next one is applied, which reuses it.</summary>
public sealed class EntryEffects
{
    /// <summary>The kind of the entry's request, if it has one.</summary>
    public InternalRequestKind Request { get; set; }

    /// <summary>Whether the entry has a string that is not UTF-8.</summary>
    public bool HasInvalidString { get; set; }

    /// <summary>The id of the request to answer; null if the entry has no answer.</summary>
    public ulong? RequestId { get; set; }

    public Refusal Refusal { get; set; }

    /// <summary>Revision for the answer's header; 0 means the store's.</summary>
    public long Revision { get; set; }

    /// <summary>The answer after its header.</summary>
    public BodyWriter Body { get; } = new();

    /// <summary>Null unless somebody observes the requests.</summary>
    public WrittenKeys? Keys { get; set; }

    public EffectKind Kind { get; set; }

    /// <summary>With <see cref="EffectKind.V2KeyDropped"/>: the key.</summary>
    public string V2Path { get; set; } = "";

    /// <summary>With <see cref="EffectKind.VersionReplayed"/>: the version.</summary>
    public string Version { get; set; } = "";

    /// <summary>With <see cref="EffectKind.Compaction"/>: set if the answer must wait until it has finished.</summary>
    public (Task Finished, long Revision)? Physical { get; set; }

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

/// <summary>What an applied entry means for the member, beyond the answer to its request.</summary>
public enum EffectKind
{
    None,

    /// <summary>It is a leader's first entry, so all entries of earlier terms are applied.</summary>
    TermStarted,

    /// <summary>A member has published its name and client URLs.</summary>
    MemberPublished,

    VersionRaised,

    VersionLowered,

    /// <summary>It has set the cluster version before this member started.</summary>
    VersionReplayed,

    /// <summary>It writes a key of the version 2 API, which this member does not store.</summary>
    V2KeyDropped,

    /// <summary>It was carried out, but exceeds the quota.</summary>
    QuotaExceeded,

    /// <summary>It depends on a damaged record, and has no effect. A sound member would carry it out.</summary>
    RefusedForDamage,

    /// <summary>It asks for a compaction, which continues in the background.</summary>
    Compaction,
}
