using Netcd.Base;
using Netcd.Store.Checksums;

namespace Netcd.State.Machine.Apply;

/// <summary>What applying an entry needs to know of damage to the database.</summary>
public interface IKnownDamage
{
    /// <summary>Whether the member is in quarantine, on a stand-in that holds only the members.</summary>
    bool LacksDatabase { get; }

    /// <summary>Whether the entry was refused because of damage. A replay must refuse it too.</summary>
    bool IsRefused(LogIndex index);

    /// <summary>Whether the record was known to be damaged before the entry could be applied.</summary>
    bool WasKnownBefore(LogIndex index, DamagedRecord record);

    /// <summary>Notes durably that an entry is refused. Throws if that cannot be stored.</summary>
    /// <param name="index">The entry.</param>
    /// <param name="settled">No start replays the entries up to this one.</param>
    void Refuse(LogIndex index, LogIndex settled);
}
