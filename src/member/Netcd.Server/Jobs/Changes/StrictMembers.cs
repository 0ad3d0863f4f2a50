using Netcd.Base;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine.Versions;

namespace Netcd.Server.Jobs.Changes;

/// <summary>
/// Finds out whether a member runs etcd 3.7 or later, which ends on an entry with a string that is not UTF-8. A member
/// that does not answer keeps its last answer, and counts as strict if it has never answered. Thread safe.
/// </summary>
/// <remarks>
/// Answers are used for a second, and a change of members asks again. Fresher ones would not help: a member that moves
/// to etcd 3.7 also reads the entries from before its move, so such names must be removed first.
/// </remarks>
/// <param name="host">This member.</param>
/// <param name="peers">Asks the others; null without peers.</param>
/// <param name="timeout">How long a member may take to answer, and how long the answers are used.</param>
/// <param name="time">The clock.</param>
internal sealed class StrictMembers(ILeaderHost host, IPeerClient? peers, TimeSpan timeout, TimeProvider time)
{
    private static readonly Release FirstStrict = new(3, 7);

    private readonly Lock _gate = new();
    private Task<bool>? _round;
    private IReadOnlyList<ClusterMember>? _asked;

    // Written by the round, and read after its end. Rounds do not overlap.
    private HashSet<MemberId> _lenient = [];
    private long _answeredAt;

    /// <summary>Whether all other members are known to read any string.</summary>
    internal Task<bool> AreAbsentAsync()
    {
        lock (_gate)
        {
            var members = host.Members;
            if (_round is null
                || (_round.IsCompleted && (members != _asked || time.GetElapsedTime(_answeredAt) >= timeout)))
            {
                (_asked, _round) = (members, AskAllAsync(members));
            }

            return _round;
        }
    }

    private async Task<bool> AskAllAsync(IReadOnlyList<ClusterMember> members)
    {
        var others = members.Where(member => member.Id != host.Id).ToList();
        var answers = await Task.WhenAll(others.Select(IsLenientAsync));
        _lenient = [.. others.Where((other, i) => answers[i] ?? _lenient.Contains(other.Id)).Select(other => other.Id)];
        _answeredAt = time.GetTimestamp();
        return _lenient.Count == others.Count;
    }

    // Null if the member does not answer.
    private async Task<bool?> IsLenientAsync(ClusterMember member)
    {
        foreach (var url in member.PeerUrls)
        {
            using var limit = new CancellationTokenSource(timeout, time);
            try
            {
                if (peers is not null && await peers.VersionAsync(url, limit.Token) is { } versions)
                {
                    return (Release.TryParse(versions.Server, out var release) && release < FirstStrict)
                        || await peers.IsNetcdAsync(url, limit.Token) == true;
                }
            }
            catch (OperationCanceledException)
            {
                // The next URL may answer.
            }
        }

        return null;
    }
}
