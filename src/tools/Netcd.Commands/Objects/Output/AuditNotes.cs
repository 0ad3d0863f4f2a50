using Netcd.Base;
using Netcd.Inspect.Cluster.Audit;
using Netcd.Inspect.Reading;

namespace Netcd.Commands.Objects.Output;

/// <summary>Tells the user what the audit has not searched, and how to remove what it has found.</summary>
internal static class AuditNotes
{
    private const int FailuresShownMax = 5;

    /// <summary>Sums up the earlier values, and says how to remove them. Empty if there are none.</summary>
    public static IEnumerable<string> Findings(OlderCopies copies)
    {
        var found = copies.Found.ToList();
        var secrets = found.Count(static one => one.IsSecret);
        var places = found.Aggregate(CopyPlaces.None, static (all, one) => all | one.Places);
        return found.Count == 0 ? [] : Remedies(places).Select(static step => $"  - {step}").Prepend(
            $"Earlier values in plain text: {Count(secrets, "secret")}"
            + (copies.WithConfigMaps ? $", {Count(found.Count - secrets, "config map")}" : "")
            + ". Change these passwords, or remove the values:");
    }

    /// <summary>Says where values may be that the audit cannot find.</summary>
    public static IEnumerable<string> Limits(OlderCopies copies)
    {
        foreach (var failure in copies.Failures.Take(FailuresShownMax))
        {
            yield return $"Not searched: {VisibleText.Of(failure)}";
        }

        if (copies.Failures.Count > FailuresShownMax)
        {
            yield return $"Not searched: {Count(copies.Failures.Count - FailuresShownMax, "more file")}";
        }

        if (copies.Searched.Count == 0)
        {
            yield return "Not searched: the members' free pages and logs. etcdutl searches a snapshot or a data "
                + "directory.";
            yield break;
        }

        yield return copies.Searched.Contains(RawFileRole.Log)
            ? "Not searched: the other members."
            : "Not searched: the members' logs.";
        yield return "A value in a free page is not found if its start was overwritten. defrag removes such parts.";
    }

    private static IEnumerable<string> Remedies(CopyPlaces places)
    {
        yield return "Run etcdctl reclaim --erase.";
        if (places.HasFlag(CopyPlaces.Log))
        {
            yield return "A member of Go etcd keeps them until it purges its log. Run netcd on it for that command.";
        }

        if (places.HasFlag(CopyPlaces.LeftoverFiles))
        {
            yield return "Once a member has caught up with a quorum, stop it, and delete the temporary and .broken "
                + "files in member/snap and member/wal.";
        }

        yield return "Then take a new snapshot or start a new continuous backup, and delete the earlier ones.";
    }

    private static string Count(int count, string noun) => $"{count} {noun}{(count == 1 ? "" : "s")}";
}
