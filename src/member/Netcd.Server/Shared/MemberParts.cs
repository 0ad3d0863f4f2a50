using Netcd.Server.Apply;
using Netcd.Server.Auth;
using Netcd.Server.Membership;
using Netcd.Store.Auth;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Server.Shared;

/// <summary>
/// The parts of the state machine, created together at startup. A leader's snapshot replaces their content.
/// </summary>
internal sealed record MemberParts(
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
    internal Backend Backend => Store.Backend;
}
