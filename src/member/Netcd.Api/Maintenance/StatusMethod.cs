using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Maintenance;

/// <summary>Maintenance.Status: returns the state of this member. It needs no leader.</summary>
internal sealed class StatusMethod(ApiContext api)
    : MessageMethod<StatusRequest>(
        api, Rpc.Status, RequestShapes.StatusRequest, StatusRequest.Parser)
{
    protected override bool ServesLearner(ReadOnlySpan<byte> message) => true;

    protected override CallStep Handle(
        in CallHead head, StatusRequest request, ref ReplyWriter reply, CallTicket ticket)
    {
        if (Admit(head, out _) is { } refusal)
        {
            return Refuse(ref reply, refusal);
        }

        var member = Api.Member;
        var response = new StatusResponse
        {
            Header = FullHeader(),
            Version = ServerVersion.Text,
            DbSize = member.Store.Backend.SizeBytes,
            DbSizeInUse = member.Store.Backend.SizeInUseBytes,
            DbSizeQuota = Api.Options.QuotaBytes,
            Leader = member.Leader.Value,
            RaftIndex = member.CommittedIndex.Value,
            RaftAppliedIndex = member.AppliedIndex.Value,
            RaftTerm = member.AppliedTerm.Value,
            IsLearner = member.IsLearner,
            StorageVersion = member.StorageVersion,
            DowngradeInfo = new DowngradeInfo
            {
                Enabled = member.DowngradeTarget.Length > 0,
                TargetVersion = member.DowngradeTarget,
            },
        };
        if (member.Leader.IsNone)
        {
            response.Errors.Add("etcdserver: no leader");
        }

        foreach (var alarm in member.Alarms)
        {
            response.Errors.Add(AlarmText.Of(alarm));
        }

        return Answer(ref reply, response);
    }
}
