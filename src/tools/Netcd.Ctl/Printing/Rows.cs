using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.Proto.EtcdServer;

namespace Netcd.Ctl.Printing;

/// <summary>The columns that the simple format and the table have in common.</summary>
internal static class Rows
{
    public static readonly string[] MemberTitles =
        ["ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner"];

    public static readonly string[] HealthTitles = ["endpoint", "health", "took", "error"];

    // The columns of 3.5, as positions among those of 3.6.
    private static readonly int[] ShortStatusColumns = [0, 1, 2, 4, 8, 9, 10, 11, 12, 13];
    private static readonly int[] ShortHashColumns = [0, 1];

    public static string[] StatusTitles(ToolsRelease release) => Select(
        release,
        ShortStatusColumns,
        [
            "endpoint", "ID", "version", "storage version", "db size", "in use", "percentage not in use", "quota",
            "is leader", "is learner", "raft term", "raft index", "raft applied index", "errors",
            "downgrade target version", "downgrade enabled",
        ]);

    public static string[] HashTitles(ToolsRelease release) =>
        Select(release, ShortHashColumns, ["endpoint", "hash", "hash revision"]);

    public static List<string[]> Of(MemberListResponse answer) =>
        [.. answer.Members.Select(member => new[]
        {
            member.ID.ToString("x"),
            member.Name.Length == 0 ? "unstarted" : "started",
            member.Name,
            string.Join(',', member.PeerURLs),
            string.Join(',', member.ClientURLs),
            Word(member.IsLearner),
        })];

    public static List<string[]> Of(IReadOnlyList<HealthRow> rows) =>
        [.. rows.Select(row => new[] { row.Endpoint, Word(row.IsHealthy), row.Took, row.Error })];

    public static List<string[]> Of(IReadOnlyList<StatusRow> rows, ToolsRelease release) =>
        [.. rows.Select(row => Select(release, ShortStatusColumns, Cells(row.Endpoint, row.Status)))];

    public static List<string[]> Of(IReadOnlyList<HashRow> rows, ToolsRelease release) =>
        [.. rows.Select(row => Select(
            release, ShortHashColumns, [row.Endpoint, row.Hash.Hash.ToString(), row.Hash.HashRevision.ToString()]))];

    public static string Word(bool value) => value ? "true" : "false";

    private static string[] Cells(string endpoint, StatusResponse status) =>
    [
        endpoint,
        status.Header.MemberId.ToString("x"),
        status.Version,
        status.StorageVersion,
        HumanBytes.Format((ulong)status.DbSize),
        HumanBytes.Format((ulong)status.DbSizeInUse),
        $"{(status.DbSize > 0 ? 100 - (status.DbSizeInUse * 100 / status.DbSize) : 0)}%",
        HumanBytes.Format((ulong)status.DbSizeQuota),
        Word(status.Leader == status.Header.MemberId),
        Word(status.IsLearner),
        status.RaftTerm.ToString(),
        status.RaftIndex.ToString(),
        status.RaftAppliedIndex.ToString(),
        string.Join(", ", status.Errors),
        status.DowngradeInfo?.TargetVersion ?? "",
        Word(status.DowngradeInfo is { Enabled: true }),
    ];

    private static string[] Select(ToolsRelease release, int[] shortColumns, string[] cells) =>
        release.HasLongStatus ? cells : Array.ConvertAll(shortColumns, column => cells[column]);
}
