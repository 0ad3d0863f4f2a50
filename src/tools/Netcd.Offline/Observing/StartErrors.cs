using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Doctor.Stopped;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.State.Machine;
using Netcd.State.Machine.Requests;

namespace Netcd.Offline.Observing;

/// <summary>Sorts the errors of a start as docs/reference/refusals.md does. The kind only selects the advice.</summary>
internal static class StartErrors
{
    private static readonly (string Start, ObstacleKind Kind)[] Refusals =
    [
        ("detected disallowed custom content in v2store", ObstacleKind.V2Keys),
        ("the log has keys of the version 2 API", ObstacleKind.V2Keys),
        ("unable to serve as proxy", ObstacleKind.V2Proxy),
        ("invalid downgrade", ObstacleKind.TooNew),
        ("cannot detect storage schema version", ObstacleKind.TooNew),
        (UnfinishedRecovery.Reason, ObstacleKind.UnfinishedRecovery),
        (QuarantineStart.QuarantinedText, ObstacleKind.DamagedDatabase),
        (LostLogException.Beginning, ObstacleKind.Outdated),
        ("database file (", ObstacleKind.MissingDatabase),
    ];

    /// <summary>Returns null for an exception that files cannot cause.</summary>
    internal static StartObstacle? Classify(Exception problem, DataLayout layout) => KindOf(problem, layout) switch
    {
        null => null,

        // The refusal has a command with the member's name, which the trial does not know.
        ObstacleKind.Outdated => new StartObstacle(ObstacleKind.Outdated, LogLoss.ReportedReason),
        { } kind => new StartObstacle(kind, problem.Message),
    };

    private static ObstacleKind? KindOf(Exception problem, DataLayout layout) => problem switch
    {
        DatabaseLockedException or OfflineException { IsLocked: true }
            or OfflineException { InnerException: OfflineException { IsLocked: true } } => ObstacleKind.InUse,
        IOException or UnauthorizedAccessException or OfflineException => ObstacleKind.Unreadable,
        CorruptionException damage => PartOf(damage.Place, layout),
        UnsupportedEntryException => ObstacleKind.TooNew,
        InvariantException => Has(problem, "unknown entry type") ? ObstacleKind.TooNew : ObstacleKind.Other,
        MemberStartException { IsLogBehind: true } => ObstacleKind.LogBehind,
        MemberStartException when Has(problem, " has no log, but ") => ObstacleKind.MissingLog,
        MemberStartException => Refusals.FirstOrDefault(
            refusal => problem.Message.StartsWith(refusal.Start, StringComparison.Ordinal),
            (Start: "", Kind: ObstacleKind.Other)).Kind,
        _ => null,
    };

    private static bool Has(Exception problem, string text) => problem.Message.Contains(text, StringComparison.Ordinal);

    private static ObstacleKind PartOf(string place, DataLayout layout)
    {
        bool IsIn(string start) => place.StartsWith(start, StringComparison.Ordinal);
        return IsIn(layout.Database) || IsIn("bucket") || IsIn("backend")
            || place.Contains(".snap.db", StringComparison.Ordinal)
            ? ObstacleKind.DamagedDatabase
            : IsIn(layout.Wal) || IsIn("log") ? ObstacleKind.DamagedLog : ObstacleKind.Other;
    }
}
