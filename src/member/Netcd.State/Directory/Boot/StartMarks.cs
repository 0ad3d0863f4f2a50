using Netcd.Base;
using Netcd.Disk;
using Netcd.State.Directory.Flags;

namespace Netcd.State.Directory.Boot;

/// <summary>
/// Empty files outside the data directory, which say that a member has had a log. Without them, members that have lost
/// their data cannot tell that from their first start, and a majority of them founds an empty cluster with the old IDs.
/// docs/formats/cluster-folder.md has their names.
/// </summary>
public sealed class StartMarks(DirectoryOptions options, string directory)
{
    private string OfCluster => $"{directory}/v1-cluster-{Uri.EscapeDataString(options.InitialClusterToken)}";

    /// <summary>Returns null if the member keeps no marks.</summary>
    public static StartMarks? Of(DirectoryOptions options) =>
        options.StartMarksDirectory is { } directory ? new StartMarks(options, directory) : null;

    /// <exception cref="MemberStartException">This member has been in the cluster that it would found.</exception>
    public void CheckFounding() => Refuse(OfCluster, "found its cluster again");

    /// <summary>A learner may start over, because nobody counts on its log.</summary>
    /// <exception cref="MemberStartException">This member would vote under an ID that has had a log.</exception>
    public void CheckJoining(ClusterFormation formation)
    {
        if (!formation.Members.Any(member => member.Id == formation.Self && member.IsLearner))
        {
            Refuse(OfMember(formation.Self), $"vote as {formation.Self} again");
        }
    }

    /// <summary>Call it once a log has existed. A failure leaves the member as safe as one of etcd.</summary>
    public void Write(MemberId id)
    {
        var disk = options.Disk;
        try
        {
            foreach (var path in new[] { OfCluster, OfMember(id) }.Where(mark => !disk.FileExists(mark)))
            {
                disk.CreateDirectory(directory);
                disk.Open(path, DiskOpenMode.OpenOrCreate).Dispose();
                disk.SyncDirectory(directory);
                disk.SyncDirectory(Path.GetDirectoryName(directory) ?? directory);
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            options.Log?.Log(
                RaftLogLevel.Error,
                "cannot write to --start-marks-dir: if this member loses its data, it may found an empty cluster",
                ("error", problem.Message));
        }
    }

    private string OfMember(MemberId id) => $"{directory}/v1-member-{id}";

    private void Refuse(string mark, string action)
    {
        if (options.Disk.FileExists(mark))
        {
            throw new MemberStartException(
                $"member {options.Name} has already been bootstrapped, but {options.DataDirectory} has no data, so it "
                + $"must not {action}. Check that its disk is mounted. If the data is lost, run etcdctl member replace "
                + $"{ShellText.Quote(options.Name)}, or etcdctl recover if the quorum is lost too. Only to give up all "
                + $"data of the cluster, delete {mark}");
        }
    }
}
