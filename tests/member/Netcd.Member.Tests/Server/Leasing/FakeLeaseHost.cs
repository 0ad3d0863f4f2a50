using Netcd.Base;
using Netcd.Server.Jobs.Leasing;
using Netcd.Server.Tests.Peers;

namespace Netcd.Server.Tests.Leasing;

internal sealed class FakeLeaseHost : ILeaseHost
{
    public MemberId Id => TestMembers.Self;

    public MemberId Leader
    {
        get
        {
            AskedForLeader();
            return field;
        }
        set;
    } = TestMembers.Self;

    public IReadOnlyList<ClusterMember> Members { get; set; } = TestMembers.Cluster(3);

    public Term Term { get; set; } = new(2);

    public bool IsSoleLeader { get; set; }

    public bool IsCaughtUp { get; set; } = true;

    internal Func<Refusal> Read { get; set; } = () => Refusal.None;

    /// <summary>The result of a confirmation that does not wait for the applier; null for that of a read.</summary>
    internal Func<Refusal>? Confirm { get; set; }

    internal bool IsRevoking { get; set; }

    internal Action AskedForLeader { get; set; } = () => { };

    internal Refusal Applied { get; set; }

    internal Action<LeaseId> Cleared { get; set; } = _ => { };

    public Task<Refusal> ReadIndexAsync() => Task.FromResult(Read());

    public Task<Refusal> ConfirmLeaderAsync() => Task.FromResult((Confirm ?? Read)());

    public bool MayBeRevoked(LeaseId lease) => IsRevoking;

    public Task<Refusal> WaitAppliedAsync() => Task.FromResult(Applied);

    public Task<Refusal> ClearCheckpointAsync(LeaseId lease)
    {
        Cleared(lease);
        return Task.FromResult(Refusal.None);
    }
}
