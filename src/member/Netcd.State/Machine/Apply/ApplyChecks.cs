using Netcd.Base;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Requests;
using Netcd.State.Machine.Versions;
using Netcd.Store.Auth;
using Netcd.Store.Leases;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.State.Machine.Apply;

/// <summary>
/// Decides by permissions and raised alarms whether a request from the log is carried out. All members of a cluster
/// must decide alike, so this follows what the oldest etcd member does.
/// </summary>
/// <remarks>
/// <para>An etcd 3.5 member makes all checks after a start and after a snapshot from the leader. While it runs, the
/// first alarm of a type replaces all checks by that alarm's: nobody's permissions are checked (before 3.5.36), and an
/// alarm of the other type is ignored. When the last alarm of a type is disarmed, permissions are checked again, but an
/// alarm of the other type that is still raised is ignored. Upstream: Alarm and newApplierV3 in
/// server/etcdserver/apply.go. netcd and etcd 3.6 members always make all checks.</para>
/// <para>The remaining checks depend on the log alone, which also names the oldest etcd release. Both are kept in the
/// database, so that a restart does not change them.</para>
/// <para>Changed by the applier inside a write section. <see cref="AreReduced"/> and <see cref="Judge"/> may be called
/// by any thread.</para>
/// </remarks>
public sealed class ApplyChecks : IOldestEtcdView
{
    private const string FirstCompleteVersion = "3.6.0";

    private readonly AlarmStore _alarms;
    private readonly ClusterState _cluster;
    private readonly AuthStore _auth;
    private readonly Lessor _lessor;
    private Backend _backend;

    // The checks that an etcd 3.5 member still makes; null if it makes all.
    private CheckSet? _remaining;
    private volatile uint _oldestEtcd;
    private volatile uint _assumed;

    // The checks in force, which also depend on the cluster version.
    private CheckSet _checks;
    private bool _countsNestedPuts;
    private volatile bool _ignoresAlarm;
    private volatile bool _ignoresPermissions;

    internal ApplyChecks(Backend backend, AlarmStore alarms, ClusterState cluster, AuthStore auth, Lessor lessor)
    {
        _backend = backend;
        _alarms = alarms;
        _cluster = cluster;
        _auth = auth;
        _lessor = lessor;
        Read(backend);
    }

    /// <summary>
    /// Whether members carry out requests that the current permissions and alarms forbid. Requests from this member's
    /// own clients must then pass <see cref="Judge"/> before they are proposed.
    /// </summary>
    public bool AreReduced => _ignoresAlarm || (_ignoresPermissions && _auth.State.IsEnabled);

    public OldestEtcd OldestEtcd => new(_oldestEtcd);

    public OldestEtcd Assumed => new(_assumed);

    /// <summary>What a member that has yet to publish itself found among the others. Set before it starts.</summary>
    public OldestEtcd? FoundAtJoin
    {
        get;
        set => (field, _assumed) = (value, value?.Number ?? 0);
    }

    public OldestEtcd Followed => OldestEtcd.IsNone ? Assumed : OldestEtcd;

    private CheckSet All => new(Permissions: true, _alarms.Has(AlarmType.NoSpace), _alarms.Has(AlarmType.Corrupt));

    private bool IsAlwaysComplete =>
        OldestEtcd.IsNone || OldestEtcd.Is36 || !ServerVersion.IsLower(_cluster.Version, FirstCompleteVersion);

    /// <summary>
    /// Returns the verdict on a request from the log, which is carried out if it is <see cref="Refusal.None"/>.
    /// </summary>
    public Refusal Check(in InternalRequestView request) =>
        Check(_checks, request.Kind, request.Message, _countsNestedPuts) is var refusal && refusal != Refusal.None
            ? refusal
        : _checks.Permissions && _auth.State.IsEnabled ? CheckPermissions(request, Followed.Unchecked)
        : Refusal.None;

    /// <summary>Whether an older etcd would carry out a request that <see cref="Check(in InternalRequestView)"/> has
    /// denied.</summary>
    public bool IsAllowedByOlderEtcd(in InternalRequestView request) =>
        request.Kind == InternalRequestKind.Txn
        && CheckPermissions(request, UncheckedInTxn.PutOptions | UncheckedInTxn.Nested) == Refusal.None;

    /// <summary>
    /// Returns the verdict by all current permissions and raised alarms, whatever members check later.
    /// </summary>
    public Refusal Judge(InternalRequestKind kind, ReadOnlySpan<byte> message, in AuthCaller caller, bool isBrief) =>
        Check(All, kind, message, countsNested: true) is var refusal && refusal != Refusal.None
            ? refusal
            : new Permissions(_auth.State, _lessor, caller) { IsBrief = isBrief }.Request(kind, message);

    /// <summary>Updates the checks after an alarm request was carried out.</summary>
    /// <param name="type">The request's alarm.</param>
    /// <param name="wasRaised">Whether any member had raised such an alarm before the request.</param>
    internal void AlarmApplied(AlarmType type, bool wasRaised)
    {
        var isRaised = _alarms.Has(type);
        if (isRaised != wasRaised && !IsAlwaysComplete)
        {
            Keep(isRaised
                ? new CheckSet(OldestEtcd.KeepsPermissions, type == AlarmType.NoSpace, type == AlarmType.Corrupt)
                : new CheckSet(Permissions: true, NoSpace: false, Corrupt: false));
        }

        Update();
    }

    /// <summary>Updates the checks after a change of the cluster version.</summary>
    /// <param name="isFresh">False while entries are read again whose effects are already in the database.</param>
    internal void VersionChanged(bool isFresh)
    {
        // Members of 3.6 check everything, and one that goes back to 3.5 starts with all checks.
        if (isFresh && IsAlwaysComplete)
        {
            Keep(All);
        }

        Update();
    }

    /// <summary>Handles an entry that names the oldest etcd release among the members.</summary>
    internal void EtcdAnnounced(OldestEtcd oldest, LogIndex index)
    {
        (_oldestEtcd, _assumed) = (oldest.Number, 0);
        MetaBucket.WriteOldestEtcd(_backend, oldest.Number, index);
        if (IsAlwaysComplete)
        {
            Keep(All);
        }

        Update();
    }

    /// <summary>
    /// Called for each entry, before the backend's consistent index becomes <paramref name="index"/>.
    /// </summary>
    internal void Advance(LogIndex index)
    {
        if (_remaining is { } remaining)
        {
            MetaBucket.WriteRemainingChecks(_backend, remaining.Encode(), index);
        }
    }

    /// <summary>Switches to the checks stored in the database of a snapshot, or to all checks.</summary>
    public void Restore(Backend backend)
    {
        // The database of an etcd leader names no release, or still that of a time when netcd used it. So only an entry
        // that this member has missed replaces what it knows.
        var seen = _backend.ConsistentIndex;
        var stored = MetaBucket.ReadOldestEtcd(backend);
        var isNews = MetaBucket.ReadOldestEtcdIndex(backend) is { } index
            ? index > seen && index <= backend.ConsistentIndex
            : stored is not null;
        _assumed = isNews ? 0 : _assumed;
        if (!isNews && (stored ?? 0) != _oldestEtcd)
        {
            using (backend.EnterWrite())
            {
                MetaBucket.WriteOldestEtcd(backend, _oldestEtcd, seen);
            }
        }

        Read(backend);
    }

    private Refusal CheckPermissions(in InternalRequestView request, UncheckedInTxn skipped) =>
        new Permissions(_auth.State, _lessor, request.UserName, request.AuthRevision) { Unchecked = skipped }
            .Request(request.Kind, request.Message);

    private void Read(Backend backend)
    {
        _backend = backend;
        _oldestEtcd = MetaBucket.ReadOldestEtcd(backend) ?? 0;
        _remaining = MetaBucket.ReadRemainingChecks(backend, out var isOutdated) is { } bits
            ? CheckSet.Decode(bits)
            : null;
        if (isOutdated)
        {
            using (backend.EnterWrite())
            {
                MetaBucket.RemoveRemainingChecks(backend);
            }
        }

        Update();
    }

    private static Refusal Check(
        in CheckSet checks, InternalRequestKind kind, ReadOnlySpan<byte> message, bool countsNested) =>
        checks.Corrupt && kind is >= InternalRequestKind.Put and <= InternalRequestKind.LeaseRevoke ? Refusal.Corrupt
        : checks.NoSpace && Quota.CostOf(kind, message, countsNested) > 0 ? Refusal.NoSpace
        : Refusal.None;

    private void Keep(in CheckSet remaining)
    {
        _remaining = remaining == All ? null : remaining;
        if (_remaining is null)
        {
            MetaBucket.RemoveRemainingChecks(_backend);
        }
    }

    private void Update()
    {
        var all = All;
        _countsNestedPuts = OldestEtcd.CountsNestedPuts || (IsAlwaysComplete && !OldestEtcd.Is36);
        _checks = IsAlwaysComplete ? all : _remaining ?? all;
        _ignoresAlarm = _checks.NoSpace != all.NoSpace || _checks.Corrupt != all.Corrupt;
        _ignoresPermissions = !_checks.Permissions;
    }
}

/// <summary>The checks that a member makes before it carries out a request from the log.</summary>
/// <param name="Permissions">Whether to check the user's permissions, while auth is on.</param>
/// <param name="NoSpace">Whether requests that need space are refused.</param>
/// <param name="Corrupt">Whether all requests for keys and leases are refused.</param>
internal readonly record struct CheckSet(bool Permissions, bool NoSpace, bool Corrupt)
{
    private const byte PermissionsBit = 1;
    private const byte NoSpaceBit = 2;
    private const byte CorruptBit = 4;

    internal static CheckSet Decode(byte bits) =>
        new((bits & PermissionsBit) != 0, (bits & NoSpaceBit) != 0, (bits & CorruptBit) != 0);

    internal byte Encode() =>
        (byte)((Permissions ? PermissionsBit : 0) | (NoSpace ? NoSpaceBit : 0) | (Corrupt ? CorruptBit : 0));
}
