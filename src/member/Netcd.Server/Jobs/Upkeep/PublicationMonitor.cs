using Netcd.Base;

namespace Netcd.Server.Jobs.Upkeep;

/// <summary>
/// Logs periodically that a member is waiting for a quorum before it can serve. Without this line, the member's log
/// would look as if it had stopped. Upstream: publishV3 of server/etcdserver/server.go.
/// </summary>
internal sealed class PublicationMonitor(MemberId member, TimeSpan timeout, TimeProvider time, IMemberLog? log)
{
    private long _since = time.GetTimestamp();

    /// <summary>Called while the member is not published yet.</summary>
    internal void Look()
    {
        if (time.GetElapsedTime(_since) < timeout)
        {
            return;
        }

        _since = time.GetTimestamp();
        log?.Log(
            RaftLogLevel.Warning,
            "failed to publish local member to cluster through raft",
            ("local-member-id", member),
            ("publish-timeout", timeout),
            ("error", "etcdserver: request timed out"));
    }
}
