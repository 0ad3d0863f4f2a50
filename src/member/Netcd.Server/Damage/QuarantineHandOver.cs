using Netcd.Server.Changes;
using Netcd.Server.Peers;
using Netcd.Server.Shared;

namespace Netcd.Server.Damage;

/// <summary>
/// Gives the lead to a sound voter. A member in quarantine still campaigns, last of all: if it alone has the newest
/// entries, no other member can be elected before it has passed them on.
/// </summary>
internal sealed class QuarantineHandOver(MemberCore core, PeerPrograms programs)
{
    private int _attempts;
    private bool _hasAsked;

    /// <summary>Makes one attempt if this member leads. It takes at most three election timeouts.</summary>
    internal async Task RunAsync()
    {
        if (core.Status.Leader != core.Id)
        {
            return;
        }

        // The first attempt waits for no peer that seems to be down. Later ones ask all, because a peer counts as
        // inactive after one failed request, even if its streams still work.
        var (voters, asksAll) = (core.Cluster.Configuration.Voters, _hasAsked);
        _hasAsked = true;
        var sound = await programs.SoundPeersAsync(
            core.Id, one => asksAll || core.Options.Transport?.ActiveSince(one.Id) is not null);
        if (sound.FindAll(one => voters.Contains(one.Member.Id)) is { Count: > 0 } targets)
        {
            using var limit = new CancellationTokenSource(core.Options.ElectionTimeout, core.Options.Time);
            await new LeaderTransfer(core).MoveAsync(targets[_attempts++ % targets.Count].Member.Id, limit.Token);
        }
    }
}
