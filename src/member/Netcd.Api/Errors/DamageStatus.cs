using Netcd.Base;
using Netcd.Grpc;
using Netcd.Server;
using Netcd.State.Directory.Damage;
using Netcd.Store.Checksums;

namespace Netcd.Api.Errors;

/// <summary>Reports the damage that a call has met to the member, and words it for the client.</summary>
internal static class DamageStatus
{
    /// <summary>Returns null if the member cannot go on.</summary>
    public static Status? Of(IMember member, CorruptionException damage)
    {
        if (DamageKeeper.CauseOf(damage) is null)
        {
            return null;
        }

        // A member without quarantine, as in a test's process, only fails the call.
        member.Damage.Report(damage);

        // The caller was allowed to read the key.
        return member.State.IsQuarantined ? ErrorTable.For(Refusal.Quarantined)
            : damage is DamagedRecordException record
                ? new Status(
                    StatusCode.DataLoss,
                    $"netcd: the value of key {record.Key} at revision {record.Record.Revision} is damaged")
                : new Status(StatusCode.DataLoss, $"netcd: the database is damaged: {damage.Problem}");
    }

    /// <summary>Returns what the source of a long answer throws.</summary>
    public static Exception Ending(IMember member, CorruptionException damage) =>
        Of(member, damage) is { } status ? new ReplyEndedException(status) : damage;
}
