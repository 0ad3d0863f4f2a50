namespace Netcd.Conformance.Auth;

/// <summary>The allowed differences between netcd and etcd 3.5.30, each with its reason.</summary>
internal static class KnownDifferences
{
    private const string Denied = "canceled: rpc error: code = PermissionDenied desc = etcdserver: permission denied";

    /// <summary>
    /// Methods for which etcd 3.5 returns the auth store's internal text with code Unknown. etcd 3.6, whose version
    /// netcd reports, returns the same text as for all other methods. Both reject the call. Upstream: isPermitted in
    /// server/etcdserver/api/v3rpc/maintenance.go.
    /// </summary>
    private static readonly string[] OldTexts =
    [
        "/etcdserverpb.Maintenance/Defragment", "/etcdserverpb.Maintenance/Snapshot", "/etcdserverpb.Maintenance/Hash",
        "/etcdserverpb.Maintenance/HashKV", "/etcdserverpb.Maintenance/MoveLeader",
        "/etcdserverpb.Maintenance/Downgrade",
    ];

    /// <summary>Returns the reason for a difference between the results; null if it is not allowed.</summary>
    public static string? ReasonOf(Cell cell, string go, string netcd)
    {
        // etcd checked a watch of all keys from one on like a watch of that single key: a user who could read "a" could
        // watch "z".
        if (cell.Path == "/etcdserverpb.Watch/Watch" && cell.Label.Contains("from", StringComparison.Ordinal)
            && go == "OK" && netcd == Denied)
        {
            return "CVE-2026-73499 (fixed upstream in 3.5.32 and 3.6.13)";
        }

        // The tools of 3.6 request the status with any user. A caller with a certificate counts as one.
        if (cell.Path == "/etcdserverpb.Maintenance/Status" && netcd == "OK"
            && go is "PermissionDenied: etcdserver: permission denied"
                or "FailedPrecondition: etcdserver: user name not found")
        {
            return "every user sees the status in 3.6";
        }

        if (cell.Path == "/etcdserverpb.Auth/AuthStatus" && netcd.StartsWith("OK ", StringComparison.Ordinal)
            && go is "InvalidArgument: etcdserver: user name is empty" or "PermissionDenied: etcdserver: permission denied"
                or "FailedPrecondition: etcdserver: user name not found")
        {
            return "everybody sees whether auth is on in 3.7";
        }

        return OldTexts.Contains(cell.Path) && AsSaidBy36(go) == netcd ? "text of 3.6" : null;
    }

    private static string AsSaidBy36(string answer) => answer switch
    {
        "Unknown: auth: user name is empty" => "InvalidArgument: etcdserver: user name is empty",
        "Unknown: auth: invalid auth token" => "Unauthenticated: etcdserver: invalid auth token",
        "Unknown: auth: permission denied" => "PermissionDenied: etcdserver: permission denied",
        "Unknown: auth: user not found" => "FailedPrecondition: etcdserver: user name not found",
        _ => answer,
    };
}
