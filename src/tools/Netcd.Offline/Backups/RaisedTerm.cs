using Netcd.Base;

namespace Netcd.Offline.Backups;

/// <summary>
/// Chooses the term in which a cluster continues when its revision is raised. Patroni ignores members whose term is
/// below the highest that it has seen under the same cluster ID.
/// </summary>
/// <remarks>
/// A snapshot cannot tell which terms came after it, least of all those of a cluster that was restored from it before.
/// So the term is the time in milliseconds since 1970: no cluster holds elections that fast.
/// </remarks>
public static class RaisedTerm
{
    /// <summary>The only case that neither the data nor this machine can reveal.</summary>
    public const string Advice = "The raft term is raised to the time of this machine. If an earlier restore ran on a "
        + "clock that was ahead, restart clients that remember the term, such as Patroni";

    // More elections than a cluster holds between a backup and its restore.
    private const ulong Leap = 1_000_000;

    /// <param name="tools">The clock, and the log for a warning.</param>
    /// <param name="known">The highest term in the data; zero if it has none.</param>
    /// <exception cref="OfflineException">No cluster can have reached that term.</exception>
    internal static Term Above(OfflineTools tools, Term known)
    {
        var now = (ulong)Math.Max(0, tools.Time.GetUtcNow().ToUnixTimeMilliseconds());
        if (now > known.Value && now > Leap)
        {
            return new Term(now);
        }

        if (known.Value > long.MaxValue - Leap)
        {
            throw new OfflineException(
                $"the raft term {known.Value} is damaged, and cannot be raised. Restore with --bump-revision=0");
        }

        tools.Warn(
            "the clock of this machine is behind, or that of an earlier restore was ahead, so the raft term may fall. "
            + "When the cluster runs, restart clients that remember the term, such as Patroni");
        return new Term(known.Value + Leap);
    }
}
