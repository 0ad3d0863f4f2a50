using Netcd.Base;

namespace Netcd.Store.Checksums;

/// <summary>The owner of a store, who decides what follows from damage. Thread safe.</summary>
public interface IDamageSink
{
    /// <summary>Whether the store goes on with its sound records, because there is no other copy.</summary>
    bool GoesOn { get; }

    /// <summary>The damaged records that it goes on with. A scan gives them the checksums that they had.</summary>
    IReadOnlyList<DamagedRecord> Known { get; }

    /// <summary>Notes a finding, and returns <see cref="GoesOn"/>. The same one may come many times.</summary>
    bool Report(CorruptionException damage);

    /// <summary>A check of the whole database has found nothing, not even a known record.</summary>
    /// <param name="settled">No start replays the entries up to this one.</param>
    void FoundSound(LogIndex settled);
}
