using Netcd.Base;
using Netcd.Server.Jobs.Versions;
using Netcd.Server.Tests.Peers;

namespace Netcd.Server.Tests.Versions;

internal sealed class FakeVersionHost : IVersionHost
{
    public MemberId Id => TestMembers.Self;

    public MemberId Leader { get; set; } = TestMembers.Self;

    public IReadOnlyList<ClusterMember> Members { get; set; } = TestMembers.Cluster(3);

    public string ClusterVersion { get; set; } = "";

    public bool IsVersionRestored { get; set; }

    public string DowngradeTarget { get; set; } = "";

    internal List<string> Proposed { get; } = [];

    /// <summary>A version that is committed, but not applied yet.</summary>
    internal string? Unapplied { get; set; }

    public Task<Refusal> ReadIndexAsync()
    {
        (ClusterVersion, Unapplied) = (Unapplied ?? ClusterVersion, null);
        return Task.FromResult(Refusal.None);
    }

    public Task<Refusal> ProposeClusterVersionAsync(string version, bool hasEtcd34)
    {
        Proposed.Add(version);
        (ClusterVersion, IsVersionRestored) = (version, false);
        return Task.FromResult(Refusal.None);
    }

    public Task<Refusal> ProposeDowngradeEndAsync()
    {
        Proposed.Add("end");
        DowngradeTarget = "";
        return Task.FromResult(Refusal.None);
    }
}
