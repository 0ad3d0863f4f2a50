using Netcd.Base;
using Netcd.Base.Records;

namespace Netcd.Wal;

/// <summary>
/// The record of a snapshot in the WAL (walpb.Snapshot). The configuration is missing in the first record of a log and
/// in logs of old releases.
/// </summary>
public sealed record WalSnapshot(LogIndex Index, Term Term, ConfState? ConfState = null)
{
    /// <summary>The position before the first entry.</summary>
    public static readonly WalSnapshot Start = new(LogIndex.Zero, Term.Zero);
}
