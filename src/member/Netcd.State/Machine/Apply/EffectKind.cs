namespace Netcd.State.Machine.Apply;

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
