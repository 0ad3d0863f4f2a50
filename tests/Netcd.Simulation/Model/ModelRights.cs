using Google.Protobuf;
using Netcd.Grpc;
using Netcd.Proto.Auth;
using Netcd.Proto.EtcdServer;

namespace Netcd.Simulation.Model;

/// <summary>
/// What a user may do at one moment. Null means that a request is allowed. Source: server/etcdserver/apply/apply_auth.go.
/// </summary>
/// <param name="model">Has the keys of leases.</param>
/// <param name="moment">The moment.</param>
/// <param name="name">The user; empty for nobody.</param>
/// <param name="authRevision">The auth revision that the request names; 0 for nobody.</param>
internal readonly struct ModelRights(EtcdModel model, Moment moment, string name, ulong authRevision)
{
    private ModelUser? User => moment.Auth.Users.GetValueOrDefault(name);

    /// <summary>The checks of the member that is called, before it proposes or reads anything.</summary>
    public Status? Admit(IMessage request) => !moment.Auth.IsEnabled ? null : request switch
    {
        CompactionRequest or MemberAddRequest or MemberRemoveRequest or MemberUpdateRequest or MemberPromoteRequest or DefragmentRequest
            or HashRequest or HashKVRequest or SnapshotRequest or Proto.Insight.ClientsRequest or MoveLeaderRequest or DowngradeRequest
            or Proto.Insight.EraseRequest or AlarmRequest { Action: not AlarmRequest.Types.AlarmAction.Get } => AsRoot(),
        LeaseGrantRequest or LeaseRevokeRequest or LeaseKeepAliveRequest or LeaseTimeToLiveRequest or LeaseLeasesRequest
            or MemberListRequest or StatusRequest or AlarmRequest when name.Length == 0 => ModelErrors.UserEmpty,
        _ => null,
    };

    /// <summary>The checks when a request is carried out.</summary>
    public Status? Check(IMessage? request) => !moment.Auth.IsEnabled ? null : request switch
    {
        RangeRequest range => Read(range.Key, range.RangeEnd),
        WatchRequest { CreateRequest: { } watch } => Read(watch.Key.IsEmpty ? ModelRange.Zero : watch.Key, watch.RangeEnd),
        PutRequest put => Write(put.Key, ByteString.Empty) ?? OfLease(put.Lease, Permission.Types.Type.Write)
            ?? (put.PrevKv ? Read(put.Key, ByteString.Empty) : null),
        DeleteRangeRequest delete => Write(delete.Key, delete.RangeEnd) ?? (delete.PrevKv ? Read(delete.Key, delete.RangeEnd) : null),
        TxnRequest txn => Txn(txn),
        LeaseRevokeRequest revoke => OfLease(revoke.ID, Permission.Types.Type.Write),
        LeaseKeepAliveRequest renew => OfLease(renew.ID, Permission.Types.Type.Write),
        LeaseTimeToLiveRequest { Keys: true } times => OfLease(times.ID, Permission.Types.Type.Read),
        LeaseLeasesRequest => OfKeys(static lease => lease != 0, Permission.Types.Type.Read),
        AuthUserGetRequest get when get.Name == name => null,
        AuthRoleGetRequest get when User?.Roles.Contains(get.Role) == true => null,
        AuthenticateRequest or AuthStatusRequest or null => null,
        _ => request.Descriptor.Name.StartsWith("Auth", StringComparison.Ordinal) ? AsRoot() : null,
    };

    // The end of a range as the first key after it; null if there is none.
    private static ByteString? After(ModelRange span) =>
        span.End.IsEmpty ? ByteString.CopyFrom([.. span.Key.Span, 0]) : span.IsOpenEnded ? null : span.End;

    private Status? AsRoot() => name.Length == 0 ? ModelErrors.UserEmpty
        : User is not { } user ? ModelErrors.UserNotFound
        : user.Roles.Contains(ModelAuth.Root) ? null : ModelErrors.PermissionDenied;

    private Status? Txn(TxnRequest txn)
    {
        Status? refusal = null;
        foreach (var compare in txn.Compare)
        {
            refusal ??= Read(compare.Key, compare.RangeEnd);
        }

        foreach (var one in ModelValidation.Both(txn))
        {
            refusal ??= Check(one.RequestRange) ?? Check(one.RequestPut) ?? Check(one.RequestDeleteRange) ?? Check(one.RequestTxn);
        }

        return refusal;
    }

    private Status? OfLease(long id, Permission.Types.Type type) => id == 0 ? null : OfKeys(lease => lease == id, type);

    private Status? OfKeys(Func<long, bool> isOfLease, Permission.Types.Type type)
    {
        Status? refusal = null;
        foreach (var record in AsRoot() is null ? [] : model.Keys.Read(ModelRange.All, moment.Revision))
        {
            refusal ??= isOfLease(record.Lease) ? Use(ModelRange.One(record.Key), type) : null;
        }

        return refusal;
    }

    private Status? Read(ByteString key, ByteString end) => Use(new ModelRange(key, end), Permission.Types.Type.Read);

    private Status? Write(ByteString key, ByteString end) => Use(new ModelRange(key, end), Permission.Types.Type.Write);

    private Status? Use(ModelRange span, Permission.Types.Type type) => authRevision == 0 ? ModelErrors.UserEmpty
        : authRevision < moment.Auth.Revision ? ModelErrors.OldAuthRevision
        : User is { } user && (user.Roles.Contains(ModelAuth.Root) || Covers(user, span, type)) ? null
        : ModelErrors.PermissionDenied;

    // Moves through the range from one permission to the next.
    private bool Covers(ModelUser user, ModelRange span, Permission.Types.Type type)
    {
        var roles = moment.Auth.Roles;
        var granted = user.Roles.SelectMany(role => roles.GetValueOrDefault(role, []))
            .Where(one => one.PermType == type || one.PermType == Permission.Types.Type.Readwrite)
            .Select(static one => new ModelRange(one.Key, one.RangeEnd))
            .ToList();
        var end = After(span);
        for (var next = span.Key; next is not null && (end is null || ModelRange.Order(next, end) < 0);)
        {
            var at = granted.FindIndex(one => one.Contains(next));
            if (at < 0)
            {
                return false;
            }

            next = After(granted[at]);
        }

        return true;
    }
}
