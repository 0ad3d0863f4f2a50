namespace Netcd.Offline.Salvaging;

/// <summary>Why a key of a partial snapshot may differ from the member's. The worst comes first.</summary>
public enum KeyDoubt
{
    /// <summary>The key is left out, but may have existed.</summary>
    Missing,

    /// <summary>Its value may be damaged.</summary>
    Damaged,

    /// <summary>It was found only outside the tree, and may have been deleted, or be from before a restore.</summary>
    Revived,

    /// <summary>The log writes it, and it is not certain what came of those requests.</summary>
    Guessed,

    /// <summary>A lost write may have changed or deleted it.</summary>
    Outdated,
}
