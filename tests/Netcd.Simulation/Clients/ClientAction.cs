namespace Netcd.Simulation.Clients;

/// <summary>What a client may do next. Each seed draws some of these, and their weights.</summary>
internal enum ClientAction
{
    Put,
    Delete,

    /// <summary>Puts and deletes one key several times, and may compact at once.</summary>
    Recreate,

    /// <summary>Puts many keys at once, and may delete and compact some of them.</summary>
    Fill,

    /// <summary>Sends many puts to one member at once.</summary>
    Burst,

    Txn,

    /// <summary>Sends a transaction that just fits into a member's quota, or just does not.</summary>
    NearQuota,

    /// <summary>Reads a key, and changes it unless somebody else has.</summary>
    Swap,

    /// <summary>Writes through one member, and reads through others at once.</summary>
    WriteThenRead,

    Get,
    List,
    Pages,
    RangeStream,
    ReadTxn,
    Invalid,
    Compact,
    HoldLease,
    AskLease,
    Lock,
    Elect,
    Defragment,
    Hash,
    Status,
    Alarm,
    Backup,
    MoveLeader,
    Downgrade,
    ChangeMembers,
    ChangeUsers,

    /// <summary>Logs in, uses an old token, or makes up a token.</summary>
    Login,
}
