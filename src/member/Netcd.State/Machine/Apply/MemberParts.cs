using Netcd.State.Machine.Auth;
using Netcd.State.Machine.Membership;
using Netcd.Store.Auth;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.State.Machine.Apply;

/// <summary>
/// The parts of the state machine, created together at startup. A leader's snapshot replaces their content.
/// </summary>
public sealed record MemberParts(
    MvccStore Store,
    LeaseBucket Leases,
    Lessor Lessor,
    ClusterState Cluster,
    AlarmStore Alarms,
    ApplyChecks Checks,
    Quota Quota,
    AuthStore Auth,
    SimpleTokens Tokens,
    IKnownDamage Damage)
{
    /// <summary>The backend that is in use.</summary>
    public Backend Backend => Store.Backend;
}
