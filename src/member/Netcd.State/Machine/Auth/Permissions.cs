using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.State.Machine.Requests;
using Netcd.State.Machine.Versions;
using Netcd.Store.Auth;
using Netcd.Store.Leases;

namespace Netcd.State.Machine.Auth;

/// <summary>
/// Checks whether a caller may do what a request asks, including the keys of leases and nested transactions. Used both
/// when entries are applied and before reads. Upstream: server/etcdserver/apply_auth.go.
/// </summary>
/// <param name="state">Users and roles as of one moment.</param>
/// <param name="lessor">Provides the keys of leases.</param>
/// <param name="name">The caller's name.</param>
/// <param name="revision">The auth revision at which the user was found; 0 for an anonymous request.</param>
[StructLayout(LayoutKind.Auto)]
public readonly ref struct Permissions(AuthState state, Lessor lessor, ReadOnlySpan<byte> name, ulong revision)
{
    /// <summary>The result of a brief check that has given up.</summary>
    public const Refusal Undecided = Refusal.TooManyRequests;

    private readonly ReadOnlySpan<byte> _name = name;

    public Permissions(AuthState state, Lessor lessor, in AuthCaller caller)
        : this(state, lessor, caller.Name, caller.Revision)
    {
    }

    /// <summary>Whether to give up instead of looking at all keys of a large lease.</summary>
    public bool IsBrief { get; init; }

    /// <summary>Set only for entries of the log, which an older etcd member has acknowledged all the same.</summary>
    internal UncheckedInTxn Unchecked { get; init; }

    /// <summary>Checks any request that goes through the log.</summary>
    /// <exception cref="ProtoException">The request is malformed.</exception>
    public Refusal Request(InternalRequestKind kind, ReadOnlySpan<byte> message) => kind switch
    {
        InternalRequestKind.Put => Put(PutRequestView.Parse(message)),
        InternalRequestKind.DeleteRange => Delete(DeleteRangeRequestView.Parse(message)),
        InternalRequestKind.Txn => Txn(TxnRequestView.Parse(message)),
        InternalRequestKind.LeaseRevoke => WriteLease(LeaseIdRequest.Parse(message)),

        // Before 3.7, the status needs root. It changes nothing, so members need not agree on that.
        InternalRequestKind.Authenticate or InternalRequestKind.AuthStatus => Refusal.None,
        _ when AuthApplier.Handles(kind) => UsersAndRoles(kind, AuthRequestView.Parse(kind, message)),
        _ => Refusal.None,
    };

    public Refusal Read(ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd) =>
        AuthRefusals.Of(state.CheckRead(_name, revision, key, rangeEnd));

    /// <summary>
    /// Returning the previous value requires read permission. The lease must not have keys of other users.
    /// </summary>
    public Refusal Put(in PutRequestView put)
    {
        var refusal = Write(put.Key, []);
        if (refusal == Refusal.None)
        {
            refusal = WriteLease(put.Lease);
        }

        return refusal == Refusal.None && put.PreviousWanted ? Read(put.Key, []) : refusal;
    }

    public Refusal Delete(in DeleteRangeRequestView delete)
    {
        var refusal = Write(delete.Key, delete.RangeEnd);
        return refusal == Refusal.None && delete.PreviousWanted ? Read(delete.Key, delete.RangeEnd) : refusal;
    }

    /// <summary>Comparisons count as reads, and both branches are checked, at every depth.</summary>
    public Refusal Txn(in TxnRequestView txn)
    {
        foreach (var message in txn.Compares)
        {
            var compare = CompareView.Parse(message);
            if (Read(compare.Key, compare.RangeEnd) is var refusal && refusal != Refusal.None)
            {
                return refusal;
            }
        }

        var success = Operations(txn.Success);
        return success == Refusal.None ? Operations(txn.Failure) : success;
    }

    /// <summary>A lease may be revoked, or attached to keys, by a user who may write all of its keys.</summary>
    public Refusal WriteLease(LeaseId lease) => UseLease(lease, isWrite: true);

    /// <summary>The keys of a lease may be returned to a user who may read all of them.</summary>
    public Refusal ReadLease(LeaseId lease) => UseLease(lease, isWrite: false);

    /// <summary>Does the same for keys that the caller already has.</summary>
    public Refusal ReadLeaseKeys(IEnumerable<ReadOnlyMemory<byte>> keys)
    {
        if (state.CheckRoot(_name) == AuthStatus.Ok)
        {
            return Refusal.None;
        }

        var allowed = state.AllowedKeys(_name, revision, isWrite: false, out var otherwise);
        return keys.All(key => allowed.Covers(key.Span, [])) ? Refusal.None : AuthRefusals.Of(otherwise);
    }

    // As in etcd, root needs no current token for this.
    private Refusal UseLease(LeaseId lease, bool isWrite)
    {
        if (lease.IsNone || state.CheckRoot(_name) == AuthStatus.Ok)
        {
            return Refusal.None;
        }

        return lessor.AreKeysIn(lease, state.AllowedKeys(_name, revision, isWrite, out var otherwise), IsBrief) switch
        {
            true => Refusal.None,
            false => AuthRefusals.Of(otherwise),
            null => Undecided,
        };
    }

    // Role root is required, except that users may read their own record and their own roles.
    private Refusal UsersAndRoles(InternalRequestKind kind, in AuthRequestView request)
    {
        var status = state.CheckRoot(_name);
        var isAllowed = status == AuthStatus.Ok || kind switch
        {
            InternalRequestKind.AuthUserGet => request.Name.SequenceEqual(_name),
            InternalRequestKind.AuthRoleGet => state.FindUser(_name)?.HasRole(request.Name) == true,
            _ => false,
        };
        return isAllowed ? Refusal.None : AuthRefusals.Of(status);
    }

    private Refusal Write(ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd) =>
        AuthRefusals.Of(state.CheckWrite(_name, revision, key, rangeEnd));

    private Refusal Operations(RepeatedMessages operations)
    {
        foreach (var message in operations)
        {
            var operation = RequestOpView.Parse(message);
            var refusal = operation.Kind switch
            {
                RequestOpKind.Range => Range(RangeRequestView.Parse(operation.Message)),
                RequestOpKind.Put when Unchecked.HasFlag(UncheckedInTxn.PutOptions) =>
                    Write(PutRequestView.Parse(operation.Message).Key, []),
                RequestOpKind.Put => Put(PutRequestView.Parse(operation.Message)),
                RequestOpKind.DeleteRange => Delete(DeleteRangeRequestView.Parse(operation.Message)),
                RequestOpKind.Txn when Unchecked.HasFlag(UncheckedInTxn.Nested) => Refusal.None,
                RequestOpKind.Txn => Txn(TxnRequestView.Parse(operation.Message)),
                _ => Refusal.None,
            };
            if (refusal != Refusal.None)
            {
                return refusal;
            }
        }

        return Refusal.None;
    }

    private Refusal Range(in RangeRequestView range) => Read(range.Key, range.RangeEnd);
}
