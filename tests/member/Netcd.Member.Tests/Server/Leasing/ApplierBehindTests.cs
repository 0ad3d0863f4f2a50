using Netcd.Base;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Tests.Leasing;

/// <summary>Renewals and the gate PriorityRequest, on a member whose applier stands still.</summary>
public sealed class ApplierBehindTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task A_renewal_passes_the_applier_but_never_a_revocation_or_a_grant()
    {
        using var one = await TestMember.StartAsync();
        await one.AskAsync(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(1, 60));
        await one.AskAsync(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(2, 60));
        List<Task<PeerLeaseRenewal>> renewals;
        using (await StoppedApplier.OfAsync(one.Member))
        {
            Commit(one, 1, InternalRequestKind.LeaseRevoke, Messages.Of((1, 2L)));
            Commit(one, 1, InternalRequestKind.LeaseGrant, Messages.LeaseGrant(3, 60));
            renewals = [.. Enumerable.Range(1, 3).Select(id => one.Member.RenewLeaseAsync(new LeaseId(id), default).AsTask())];

            Assert.Equal([true, false, false], renewals.Select(renewal => renewal.IsCompleted));
            var confirmed = one.Member.Intake.ReadIndexAsync(waitsForApplier: false);
            Assert.Equal(Refusal.None, await confirmed.WaitAsync(Patience));
        }

        Assert.Equal(
            [Refusal.None, Refusal.LeaseNotFound, Refusal.None],
            (await Task.WhenAll(renewals).WaitAsync(Patience)).Select(renewal => renewal.Refusal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_revocation_with_priority_is_accepted_until_twice_as_many_entries_wait(bool hasPriority)
    {
        using var one = await TestMember.StartAsync(change: options => options with { PrioritizesRevocations = hasPriority });
        var (put, revoke) = (Messages.Put("k", "v"), Messages.Of((1, 1L)));
        using var stopped = await StoppedApplier.OfAsync(one.Member);

        Commit(one, 5_001 - Unapplied(one), InternalRequestKind.Put, put);
        Assert.Equal(Refusal.TooManyRequests, (await one.AskAsync(InternalRequestKind.Put, put)).Refusal);
        if (hasPriority)
        {
            Commit(one, 5_000, InternalRequestKind.LeaseRevoke, revoke);
        }

        Assert.Equal(Refusal.TooManyRequests, (await one.AskAsync(InternalRequestKind.LeaseRevoke, revoke)).Refusal);
    }

    private static int Unapplied(TestMember one) => (int)(one.Member.CommittedIndex - one.Member.AppliedIndex);

    private static void Commit(TestMember one, int count, InternalRequestKind kind, byte[] request)
    {
        var last = one.Member.CommittedIndex + (ulong)count;
        var asked = Enumerable.Range(0, count).Select(_ => one.Ask(kind, request).Result).ToList();
        Assert.DoesNotContain(asked, answer => answer.IsCompleted);
        Assert.True(SpinWait.SpinUntil(() => one.Member.CommittedIndex >= last, Patience));
    }

    private sealed class StoppedApplier : IProposalWaiter, IDisposable
    {
        private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _resumed = new();

        public static async Task<StoppedApplier> OfAsync(Member member)
        {
            // With prev_kv the entry is not light, so its waiter blocks the applier and not the raft loop.
            var (id, applier) = (member.NextRequestId(), new StoppedApplier());
            var put = Messages.Put("k", "v", previous: true);
            member.Propose(id, InternalRequestEncoder.Encode(InternalRequestKind.Put, put, id, [], 0), applier);
            await applier._stopped.Task.WaitAsync(Patience);
            return applier;
        }

        public void Applied(in ApplyAnswer answer)
        {
            _stopped.SetResult();
            ((IAsyncResult)_resumed.Task).AsyncWaitHandle.WaitOne();
        }

        public void Refused(Refusal refusal) => _stopped.SetException(new InvalidOperationException($"{refusal}"));

        public void Dispose() => _resumed.SetResult();
    }
}
