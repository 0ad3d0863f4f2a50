using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Whether a recent moment of this cluster can be restored.</summary>
internal static class BackupRules
{
    // The limit of the alert NetcdBackupBehind.
    private static readonly TimeSpan ContinuousAgeMax = TimeSpan.FromMinutes(5);

    // A daily job, with an hour to spare.
    private static readonly TimeSpan SnapshotAgeMax = TimeSpan.FromHours(25);

    public static IEnumerable<RuleResult> Recent(ClusterView cluster)
    {
        if (cluster.Observations.Backup is not { } backup)
        {
            return [new SkippedCheck("backups", "name their directory or URL with --backup")];
        }

        var place = CommandText.Quote(backup.Place);
        var record = backup.IsContinuous
            ? new Remedy("Read the log of the \"backup run\" that writes it, and start that again with its flags.")
            : new Remedy(
                "Repair the job that saves the snapshots, or start a continuous backup.",
                cluster.Etcdctl("backup run --to=PLACE"));
        var age = cluster.Observations.Time - backup.Newest;
        Finding Found(string summary, IReadOnlyList<string> evidence, Remedy next) =>
            new("backup", Severity.Warning, summary)
            {
                Evidence = evidence,
                Consequence = "If the cluster is lost or keys are deleted, recent changes may not come back.",
                Next = [next],
            };
        return backup switch
        {
            { Failure: { Kind: FailureKind.Silent } } =>
                [new SkippedCheck("backups", $"{backup.Place} was not read in time; raise --command-timeout")],
            { Failure: { } failure } =>
                [Found(
                    "The backup cannot be read.", [failure.Text], new("Check the place, and the right to read it."))],
            _ when age is null => [Found("There is no backup.", [$"{backup.Place} has no complete snapshot, and no "
                + "changes to restore."], record)],
            { ClusterId.Length: > 0 } when cluster.ClusterId.Length > 0 && backup.ClusterId != cluster.ClusterId =>
                [Found("The backup is of another cluster.", [$"It ends with cluster {backup.ClusterId}."], record)],
            _ when age > (backup.IsContinuous ? ContinuousAgeMax : SnapshotAgeMax) =>
                [Found(
                    $"The newest backup is {Phrases.Duration(age.Value.TotalSeconds)} old.", [Newest(backup)], record)],
            { Problems.Count: > 0 } =>
                [Found("Files of the backup are missing or damaged.", backup.Problems, Verify(place))],
            { IsContinuous: true } =>
                [new SkippedCheck("the contents of the backup", Verify(place).Command + " reads them")],
            _ => [new SkippedCheck(
                "the contents of the backup", $"etcdutl check db {CommandText.Quote(backup.File)} reads them")],
        };
    }

    private static Remedy Verify(string place) =>
        new("See what can still be restored.", $"etcdctl backup verify --from={place}");

    private static string Newest(BackupObservation backup) =>
        $"The last moment in {(backup.File.Length > 0 ? backup.File : backup.Place)} is "
        + $"{Phrases.Time(backup.Newest.GetValueOrDefault())}.";
}
