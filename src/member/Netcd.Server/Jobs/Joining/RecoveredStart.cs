using Netcd.Base;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.State.Directory.Files;
using Netcd.Store.Schema;

namespace Netcd.Server.Jobs.Joining;

/// <summary>
/// Asks the former members before the first start after <c>etcdutl recover</c>. Once this member runs, it tells them
/// that they are removed, and the recovery can no longer be undone. Unlike the tool, it has a peer's certificate.
/// </summary>
internal static class RecoveredStart
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(3);

    /// <exception cref="MemberStartException">A start could lose writes, or make a second cluster.</exception>
    internal static async Task CheckAsync(
        MemberOptions options, DataLayout layout, ClusterInquiry inquiry, CancellationToken cancellation)
    {
        UnfinishedRecovery.Refuse(options.Disk, layout);
        if (RecoveryMark.Read(options.Disk, layout) is not { } mark)
        {
            return;
        }

        if (DatabaseOutline.Read(options.Disk, layout.Database)?.ConsistentIndex == mark.Index)
        {
            var answers = await Task.WhenAll(mark.Former.Select(async one =>
                await inquiry.MembersAsync(one.PeerUrls, AnswerLimit, isSilent: true, cancellation) is [var answer, ..]
                    ? answer
                    : null));
            if (FindObstacle(mark, answers) is { } obstacle)
            {
                var log = options.WalDirectory is null ? "" : $" --wal-dir={ShellText.Quote(layout.Wal)}";
                throw new MemberStartException(
                    $"this member was recovered, but {obstacle}. To give up that data, stop what runs there, and start "
                    + "this member again. To keep it, take this recovery back: "
                    + $"etcdutl recover --undo --data-dir={ShellText.Quote(layout.Root)}{log}");
            }
        }

        layout.RecoveryMark.Delete(options.Disk);
    }

    /// <summary>Returns why the member must not start; null if it may.</summary>
    /// <param name="mark">The former members.</param>
    /// <param name="answers">The list of members at each of them; null without an answer.</param>
    internal static string? FindObstacle(RecoveryMark mark, IReadOnlyList<RemoteCluster?> answers)
    {
        var running = new List<FormerMember>();
        var quorum = int.MaxValue;
        foreach (var (member, answer) in mark.Former.Zip(answers))
        {
            // Members publish their client URLs through the log. A list without any has never had a leader.
            if (answer?.ClusterId != mark.ClusterId || answer.Members.Any(one => one.Id == mark.Self)
                || answer.Members.All(static one => one.ClientUrls.Count == 0))
            {
                continue;
            }

            if (answer.Members.FirstOrDefault(one => one.Id == member.Id) is not { } listed)
            {
                return $"a member with a new ID runs in the place of {member}, as after another recovery";
            }

            if (!member.WasSeen)
            {
                return $"{member} is back, and may have newer writes";
            }

            running.AddRange(listed.IsLearner ? [] : [member]);
            quorum = Math.Min(quorum, (answer.Members.Count(static one => !one.IsLearner) / 2) + 1);
        }

        return running.Count >= quorum ? $"a majority of the former members runs: {string.Join(", ", running)}" : null;
    }
}
