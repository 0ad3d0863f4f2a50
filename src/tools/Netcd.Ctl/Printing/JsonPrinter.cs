using Google.Protobuf;
using Google.Protobuf.Collections;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Proto.EtcdServer;

namespace Netcd.Ctl.Printing;

/// <summary>
/// Prints each answer as one line, like Go's encoding/json for the types of etcd's client. Most of these are the
/// generated messages. Leases, watches and endpoints have types of their own, whose fields have other names; source:
/// etcdctl/ctlv3/command/printer_json.go.
/// </summary>
internal class JsonPrinter(ProgramConsole console, bool isHex, string name = "json") : Printer(console, name)
{
    public override void Watch(WatchResponse answer)
    {
        var json = NewWriter().BeginObject().Name("Header");
        JsonMessage.Write(json, Bytes(answer.Header), JsonShape.Header);
        json.Name("Events");
        if (answer.Events.Count == 0 && (answer.Header.ClusterId == 0 || Release.HasNewWatchJson))
        {
            // Before 3.7, Go's list of events is nil only in a response that the client has made itself.
            json.Null();
        }
        else
        {
            json.BeginArray();
            foreach (var change in answer.Events)
            {
                JsonMessage.Write(json, change.ToByteArray(), JsonShape.Event);
            }

            json.EndArray();
        }

        json.Name("CompactRevision").Number(answer.CompactRevision);
        json.Name("Canceled").Bool(answer.Canceled);
        json.Name("Created").Bool(answer.Created);
        if (Release.HasNewWatchJson)
        {
            json.Name("CancelReason").String(answer.Header.ClusterId == 0 ? "" : answer.CancelReason);
        }

        Print(json.EndObject());
    }

    public override void Grant(LeaseGrantResponse answer) =>
        Print(Begin(answer.Header).Name("ID").Number(answer.ID).Name("TTL").Number(answer.TTL).Name("Error")
            .String(answer.Error).EndObject());

    public override void KeepAlive(LeaseKeepAliveResponse answer) =>
        Print(Begin(answer.Header).Name("ID").Number(answer.ID).Name("TTL").Number(answer.TTL).EndObject());

    public override void TimeToLive(LeaseTimeToLiveResponse answer, bool withKeys)
    {
        var json = Begin(answer.Header).Name("id").Number(answer.ID).Name("ttl").Number(answer.TTL)
            .Name("granted-ttl").Number(answer.GrantedTTL).Name("keys");
        if (answer.Keys.Count == 0)
        {
            json.Null();
        }
        else
        {
            json.BeginArray();
            foreach (var key in answer.Keys)
            {
                json.Bytes(key.Span);
            }

            json.EndArray();
        }

        Print(json.EndObject());
    }

    public override void Leases(LeaseLeasesResponse answer)
    {
        var json = Begin(answer.Header).Name("leases").BeginArray();
        foreach (var lease in answer.Leases)
        {
            json.BeginObject().Name("id").Number(lease.ID).EndObject();
        }

        Print(json.EndArray().EndObject());
    }

    public override void MemberList(MemberListResponse answer)
    {
        if (!isHex || Release.HexClientUrlsName is not { } clientUrls)
        {
            base.MemberList(answer);
            return;
        }

        // etcd 3.5 and 3.6 have a special form here: empty fields are included, and learners are not marked.
        var json = NewWriter().BeginObject().Name("header").BeginObject();
        json.Name("cluster_id").String(answer.Header.ClusterId.ToString("x"));
        json.Name("member_id").String(answer.Header.MemberId.ToString("x"));
        json.Name("raft_term").Number(answer.Header.RaftTerm).EndObject();
        if (answer.Members.Count > 0)
        {
            json.Name("members").BeginArray();
            foreach (var member in answer.Members)
            {
                json.BeginObject().Name("ID").String(member.ID.ToString("x")).Name("name").String(member.Name);
                Texts(json.Name("peerURLs"), member.PeerURLs);
                Texts(json.Name(clientUrls), member.ClientURLs);
                json.EndObject();
            }

            json.EndArray();
        }

        Print(json.EndObject());
    }

    public override void EndpointHealth(IReadOnlyList<HealthRow> rows)
    {
        var json = NewWriter().BeginArray();
        foreach (var row in rows)
        {
            json.BeginObject().Name("endpoint").String(row.Endpoint).Name("health").Bool(row.IsHealthy);
            json.Name("took").String(row.Took);
            if (row.Error.Length > 0)
            {
                json.Name("error").String(row.Error);
            }

            json.EndObject();
        }

        Print(json.EndArray());
    }

    public override void EndpointStatus(IReadOnlyList<StatusRow> rows) => PrintAnswers(
        [.. rows.Select(row => (row.Endpoint, row.Status))],
        "Status",
        Release.HasAllJsonFields ? JsonShape.Status : JsonShape.ShortStatus);

    public override void EndpointHashKv(IReadOnlyList<HashRow> rows) => PrintAnswers(
        [.. rows.Select(row => (row.Endpoint, row.Hash))],
        "HashKV",
        Release.HasAllJsonFields ? JsonShape.HashKv : JsonShape.ShortHashKv);

    protected override void Message(IMessage answer)
    {
        // As in etcd 3.7, --hex changes IDs only in answers about members.
        var isOfMembers = Release.HasHexMemberChanges && answer is MemberAddResponse or MemberRemoveResponse
            or MemberUpdateResponse or MemberPromoteResponse or MemberListResponse;
        var json = NewWriter();
        JsonMessage.Write(json, answer.ToByteArray(), Shape(answer), isHex && isOfMembers);
        Print(json);
    }

    protected virtual GoJsonWriter NewWriter() => new();

    protected virtual void Print(GoJsonWriter json) => Console.WriteLine(json.ToString());

    private static JsonShape Shape(IMessage answer) => answer switch
    {
        RangeResponse => JsonShape.Range,
        PutResponse => JsonShape.Put,
        DeleteRangeResponse => JsonShape.Delete,
        TxnResponse => JsonShape.Txn,
        MemberAddResponse => JsonShape.MemberAdd,
        MemberListResponse or MemberRemoveResponse or MemberUpdateResponse or MemberPromoteResponse =>
            JsonShape.Members,
        AlarmResponse => JsonShape.Alarms,
        AuthStatusResponse => JsonShape.AuthStatus,
        AuthRoleGetResponse => JsonShape.Role,
        AuthRoleListResponse or AuthUserGetResponse => JsonShape.Roles,
        AuthUserListResponse => JsonShape.Users,
        DowngradeResponse => JsonShape.Downgrade,
        _ => JsonShape.HeaderOnly,
    };

    private void PrintAnswers(List<(string Endpoint, IMessage Answer)> rows, string field, JsonShape shape)
    {
        if (rows.Count == 0 && Release.HasNullForNoEndpoints)
        {
            Print(NewWriter().Null());
            return;
        }

        var json = NewWriter().BeginArray();
        foreach (var (endpoint, answer) in rows)
        {
            json.BeginObject().Name("Endpoint").String(endpoint).Name(field);
            JsonMessage.Write(json, answer.ToByteArray(), shape);
            json.EndObject();
        }

        Print(json.EndArray());
    }

    private GoJsonWriter Begin(ResponseHeader header)
    {
        var json = NewWriter().BeginObject();
        JsonMessage.WriteFields(json, Bytes(header), JsonShape.Header);
        return json;
    }

    private static byte[] Bytes(ResponseHeader? header) => header is null ? [] : header.ToByteArray();

    private static void Texts(GoJsonWriter json, RepeatedField<string> values)
    {
        if (values.Count == 0)
        {
            json.Null();
            return;
        }

        json.BeginArray();
        foreach (var value in values)
        {
            json.String(value);
        }

        json.EndArray();
    }
}
