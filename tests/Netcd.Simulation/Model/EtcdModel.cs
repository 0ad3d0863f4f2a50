using System.Globalization;
using System.Text.Json;
using Google.Protobuf;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Membership;

namespace Netcd.Simulation.Model;

/// <summary>
/// A plain etcd that shares no code with the server. It applies each entry of the committed log once, and keeps the state
/// after every one of them. The log is a linearization, so no other has to be searched for.
/// </summary>
internal sealed class EtcdModel
{
    private static readonly ModelAnswer Nothing = new(Status.OK);

    private readonly List<Moment> _moments = [new(1, -1, new ModelAuth(), new ModelMembers(), [])];

    // By revision: the entry that has written it.
    private readonly List<int> _writtenAt = [0, 0];

    public ModelKeys Keys { get; } = new();

    public ModelLeases Leases { get; } = new();

    /// <summary>The index of the last entry.</summary>
    public int Index => _moments.Count - 1;

    public Moment Now => _moments[^1];

    public Moment this[int index] => _moments[index];

    /// <summary>The first entry after which the store has a revision.</summary>
    public int IndexOf(long revision) => _writtenAt[(int)revision];

    /// <summary>Whether something is true at any moment from an entry until now.</summary>
    public bool AnySince(int first, Func<Moment, bool> holds)
    {
        for (var index = Index; index >= first; index--)
        {
            if ((index == Index || !ReferenceEquals(_moments[index], _moments[index + 1])) && holds(_moments[index]))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Answers a Range or a Txn that only reads.</summary>
    public ModelAnswer Read(IMessage request, long revision, long compactRevision) =>
        new KeyEvaluator(Keys, Leases, revision, compactRevision).Run(request);

    public void ApplyEmpty() => _moments.Add(Now);

    public void ApplyConfChange(byte[] change) => _moments.Add(Now with { Members = Now.Members.Apply(change) });

    /// <param name="logged">The next entry's request.</param>
    /// <param name="password">The password whose hash is in the request.</param>
    public ModelAnswer Apply(LoggedRequest logged, string? password)
    {
        var request = logged.Message is TxnRequest txn ? LoggedRequest.Unwrap(txn) : logged.Message;
        var refusal = ByAlarms(request) ?? new ModelRights(this, Now, logged.Header.Username, logged.Header.AuthRevision).Check(request);
        var (next, answer) = refusal is null ? Run(request, Index + 1, password) : (Now, new ModelAnswer(refusal));
        if (Keys.Revision != next.Revision)
        {
            next = next with { Revision = Keys.Revision };
            _writtenAt.Add(Index + 1);
        }

        _moments.Add(next);
        return answer;
    }

    private Status? ByAlarms(IMessage request) =>
        Now.Has(AlarmType.Corrupt)
        && request is PutRequest or DeleteRangeRequest or TxnRequest or CompactionRequest or LeaseGrantRequest or LeaseRevokeRequest
            ? ModelErrors.Corrupt
            : Now.Has(AlarmType.Nospace) && ModelValidation.NeedsSpace(request) ? ModelErrors.NoSpace : null;

    private (Moment, ModelAnswer) Run(IMessage request, int index, string? password)
    {
        switch (request)
        {
            case PutRequest or DeleteRangeRequest or TxnRequest:
                return (Now, new KeyEvaluator(Keys, Leases, Now.Revision, Now.CompactRevision).Run(request));
            case CompactionRequest compaction:
                return compaction.Revision <= Now.CompactRevision ? (Now, new ModelAnswer(ModelErrors.Compacted))
                    : compaction.Revision > Now.Revision ? (Now, new ModelAnswer(ModelErrors.Future))
                    : (Now with { CompactRevision = compaction.Revision }, ModelAnswer.Of(new CompactionResponse()));
            case LeaseGrantRequest grant:
                return (Now, Leases.Grant(grant, index));
            case LeaseRevokeRequest revoke:
                return (Now, Leases.Revoke(revoke.ID, index, Keys));
            case AlarmRequest alarm:
                return Alarm(alarm);
            case ClusterVersionSetRequest version:
                return (Now with { Members = Now.Members with { Version = version.Ver } }, Nothing);
            case DowngradeInfoSetRequest downgrade:
                return (Now with { DowngradeTarget = downgrade.Enabled ? downgrade.Ver : "" }, Nothing);
            case ClusterMemberAttrSetRequest published:
                return (Now with { Members = Now.Members.Published(published.MemberID, published.MemberAttributes.Name) }, Nothing);
            case Request old:
                return (Now with { Members = Version2(old) }, Nothing);
            case LeaseCheckpointRequest or InternalAuthenticateRequest:
                return (Now, Nothing);
            default:
                var (auth, answer) = Now.Auth.Apply(request, index, password);
                return (Now with { Auth = auth }, answer);
        }
    }

    private (Moment, ModelAnswer) Alarm(AlarmRequest request)
    {
        var named = new AlarmMember { MemberID = request.MemberID, Alarm = request.Alarm };
        var alarms = Now.Alarms;
        var (after, listed) = request.Action switch
        {
            AlarmRequest.Types.AlarmAction.Activate => (alarms.Remove(named).Add(named), [named]),
            AlarmRequest.Types.AlarmAction.Deactivate => (alarms.Remove(named), alarms.FindAll(named.Equals)),
            _ => (alarms, alarms.FindAll(one => request.Alarm == AlarmType.None || one.Alarm == request.Alarm)),
        };
        return (Now with { Alarms = after }, ModelAnswer.Of(new AlarmResponse { Alarms = { listed } }));
    }

    private ModelMembers Version2(Request request)
    {
        if (request.Path.Split('/') is not [_, _, "members", var id, "attributes"])
        {
            return request.Path == "/0/version" ? Now.Members with { Version = request.Val } : Now.Members;
        }

        using var attributes = JsonDocument.Parse(request.Val);
        return Now.Members.Published(
            ulong.Parse(id, NumberStyles.HexNumber, CultureInfo.InvariantCulture), attributes.RootElement.GetProperty("name").GetString() ?? "");
    }
}
