using System.Security.Cryptography;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;
using Action = Netcd.Proto.EtcdServer.AlarmRequest.Types.AlarmAction;

namespace Netcd.Api.Tests.Maintenance;

public sealed class MaintenanceMethodTests
{
    [Fact]
    public async Task Status_describes_the_member()
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("a", "1");
        var status = (await api.MaintenanceAsync("Status", new StatusRequest())).As(StatusResponse.Parser);
        Assert.Equal((TestApi.ServerVersion, api.Member.Id.Value, 2L), (status.Version, status.Leader, status.Header.Revision));
        Assert.Equal(status.RaftIndex, status.RaftAppliedIndex);
        Assert.InRange(status.DbSizeInUse, 1, status.DbSize);
        Assert.Equal(2_147_483_648, status.DbSizeQuota);
        Assert.False(status.DowngradeInfo.Enabled);
        Assert.Empty(status.Errors);
    }

    [Fact]
    public async Task Status_reports_a_missing_leader_before_the_alarms()
    {
        using var api = await TestApi.StartAsync();
        api.Member.LeaderIs = MemberId.None;
        api.Member.Raised =
        [
            new State.Machine.Requests.Alarm(new MemberId(7), State.Machine.Requests.AlarmType.NoSpace),
            new State.Machine.Requests.Alarm(new MemberId(8), State.Machine.Requests.AlarmType.Corrupt),
        ];
        var status = (await api.MaintenanceAsync("Status", new StatusRequest())).As(StatusResponse.Parser);
        Assert.Equal(
            ["etcdserver: no leader", "memberID:7 alarm:NOSPACE ", "memberID:8 alarm:CORRUPT "], status.Errors);
    }

    [Fact]
    public async Task Alarms_are_raised_listed_and_cleared()
    {
        using var api = await TestApi.StartAsync();
        var raise = new AlarmRequest { Action = Action.Activate, MemberID = 99, Alarm = AlarmType.Nospace };
        var raised = new AlarmMember { MemberID = 99, Alarm = AlarmType.Nospace };
        Assert.Equal([raised], (await AlarmAsync(api, raise)).Alarms);
        Assert.Equal([raised], (await AlarmAsync(api, new AlarmRequest())).Alarms);
        Assert.Empty((await AlarmAsync(api, new AlarmRequest { Alarm = AlarmType.Corrupt })).Alarms);
        Assert.Equal(
            ErrorTable.For(Refusal.NoSpace),
            (await api.KvAsync("Put", new PutRequest { Key = TestApi.Bytes("k") })).Status);
        raise.Action = Action.Deactivate;
        Assert.Equal([raised], (await AlarmAsync(api, raise)).Alarms);
        Assert.Empty((await AlarmAsync(api, new AlarmRequest())).Alarms);
        Assert.Empty((await AlarmAsync(api, new AlarmRequest { Action = (Action)9 })).Alarms);
    }

    // An etcd member crashes when it applies the first alarm, and a 3.4 member when it applies the second.
    [Theory]
    [InlineData(7)]
    [InlineData((int)AlarmType.None)]
    public async Task An_unknown_alarm_is_not_written_to_the_log(int alarm)
    {
        using var api = await TestApi.StartAsync();
        var index = api.Member.CommittedIndex;
        var raise = new AlarmRequest { Action = Action.Activate, MemberID = 99, Alarm = (AlarmType)alarm };
        Assert.Empty((await AlarmAsync(api, raise)).Alarms);
        Assert.Equal(index, api.Member.CommittedIndex);
    }

    [Fact]
    public async Task Hashes_equal_those_of_the_store()
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("a", "1");
        var last = await api.PutAsync("a", "2");
        var hash = (await api.MaintenanceAsync("HashKV", new HashKVRequest())).As(HashKVResponse.Parser);
        Assert.Equal((last, last, -1L), (hash.Header.Revision, hash.HashRevision, hash.CompactRevision));
        Assert.Equal(
            ErrorTable.For(Refusal.FutureRevision),
            (await api.MaintenanceAsync("HashKV", new HashKVRequest { Revision = last + 1 })).Status);
        var whole = (await api.MaintenanceAsync("Hash", new HashRequest())).As(HashResponse.Parser);
        Assert.Equal(last, whole.Header.Revision);
        Assert.NotEqual(0U, whole.Hash);
    }

    [Fact]
    public async Task Calls_that_read_the_database_fail_after_the_member_has_stopped()
    {
        using var api = await TestApi.StartAsync();
        for (var i = 0; i < 200; i++)
        {
            await api.PutAsync($"k{i}", "v");
        }

        var stream = api.Open("/etcdserverpb.Maintenance/Snapshot");
        api.StopMember();
        var all = new RangeRequest { Key = TestApi.Bytes("k"), RangeEnd = TestApi.Bytes("l"), Serializable = true };
        var transaction = new TxnRequest { Success = { new RequestOp { RequestRange = all } } };
        var stopped = ErrorTable.For(Refusal.Stopped);
        Assert.Equal(stopped, (await api.MaintenanceAsync("Hash", new HashRequest())).Status);
        Assert.Equal(stopped, (await api.MaintenanceAsync("HashKV", new HashKVRequest())).Status);
        Assert.Equal(stopped, (await api.KvAsync("Range", all)).Status);
        Assert.Equal(stopped, (await api.KvAsync("Txn", transaction)).Status);
        stream.Send(new SnapshotRequest());
        Assert.Equal(stopped, await stream.End);
        stream.Close(StreamCloseReason.Finished);
    }

    [Theory]
    [InlineData(int.MaxValue)]
    [InlineData(1)]
    public async Task A_backup_is_the_file_in_parts_followed_by_its_hash(int room)
    {
        using var api = await TestApi.StartAsync();
        for (var i = 0; i < 20; i++)
        {
            await api.PutAsync($"k{i}", new string('v', 10_000));
        }

        var stream = api.Open("/etcdserverpb.Maintenance/Snapshot");
        stream.Room(room);
        stream.Send(new SnapshotRequest());
        stream.HalfClose();
        var file = new List<byte>();
        SnapshotResponse chunk;
        while (true)
        {
            chunk = await stream.NextAsync(SnapshotResponse.Parser);
            Assert.Null(chunk.Header);
            stream.Room(room);
            if (chunk.Blob.Length == 32 && chunk.RemainingBytes == 0)
            {
                break;
            }

            Assert.Equal(chunk.RemainingBytes == 0 ? chunk.Blob.Length : 32 * 1024, chunk.Blob.Length);
            file.AddRange(chunk.Blob.Span);
        }

        Assert.Equal(0, file.Count % 512);
        Assert.InRange(file.Count, 200_000, int.MaxValue);
        Assert.Equal(SHA256.HashData(file.ToArray()), chunk.Blob.ToByteArray());
        Assert.Equal(Status.OK, await stream.End);
        stream.Close(StreamCloseReason.Finished);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_backup_rests_while_a_sync_of_the_log_is_slow_and_then_ends(bool isCanceled)
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("large", new string('v', 1_000_000));
        var (backend, stream) = (api.Member.Store.Backend, api.Open("/etcdserverpb.Maintenance/Snapshot"));
        backend.Options.LogSyncs.Begin();
        api.Time.Advance(TimeSpan.FromMilliseconds(50));
        stream.Room(int.MaxValue);
        stream.Send(new SnapshotRequest());
        await Eventually.TrueAsync(() => backend.Options.LogSyncs.Rests > 0);
        Assert.False(stream.HasEnded);
        if (isCanceled)
        {
            stream.Close();
            await api.PutAsync("a", "1");
            backend.Commit();
            await Eventually.TrueAsync(() => backend.OpenReadTransactions <= 1);
            return;
        }

        await Eventually.TrueAsync(() =>
        {
            api.Time.Advance(TimeSpan.FromMilliseconds(1));
            return stream.HasEnded;
        });
        var file = new List<byte>();
        while (stream.HasMessage)
        {
            file.AddRange((await stream.NextAsync(SnapshotResponse.Parser)).Blob.Span);
        }

        Assert.Equal(Status.OK, await stream.End);
        Assert.Equal(SHA256.HashData([.. file[..^32]]), file[^32..]);
        stream.Close(StreamCloseReason.Finished);
    }

    [Fact]
    public async Task An_unread_backup_releases_its_read_view_when_the_call_ends()
    {
        using var api = await TestApi.StartAsync();
        var stream = api.Open("/etcdserverpb.Maintenance/Snapshot");
        stream.Room(1);
        stream.Send(new SnapshotRequest());
        await stream.NextAsync(SnapshotResponse.Parser);
        stream.Close();
        await api.PutAsync("a", "1");
        Assert.True((await api.MaintenanceAsync("Defragment", new DefragmentRequest())).Status.IsOK);
    }

    [Fact]
    public async Task The_response_to_defragment_has_no_header()
    {
        using var api = await TestApi.StartAsync();
        Assert.Empty((await api.MaintenanceAsync("Defragment", new DefragmentRequest())).Message);
    }

    [Fact]
    public async Task A_defragmentation_that_finds_damage_fails_with_an_error()
    {
        using var api = await TestApi.StartAsync();
        api.Member.DefragmentMayEnd = Task.FromException(new CorruptionException("db", "page 7 is damaged"));
        var answer = await api.MaintenanceAsync("Defragment", new DefragmentRequest());
        Assert.Equal(StatusCode.Unknown, answer.Status.Code);
        Assert.Contains("page 7 is damaged", answer.Status.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Leadership_can_be_moved_only_to_members()
    {
        using var api = await TestApi.StartAsync();
        var self = new MoveLeaderRequest { TargetID = api.Member.Id.Value };
        Assert.Equal(Status.OK, (await api.MaintenanceAsync("MoveLeader", self)).Status);
        Assert.Equal(
            ErrorTable.For(Refusal.BadLeaderTransferee),
            (await api.MaintenanceAsync("MoveLeader", new MoveLeaderRequest { TargetID = 9 })).Status);
        api.Member.LeaderIs = new MemberId(9);
        Assert.Equal(
            ErrorTable.For(Refusal.NotLeader), (await api.MaintenanceAsync("MoveLeader", self)).Status);
    }

    private static async Task<AlarmResponse> AlarmAsync(TestApi api, AlarmRequest request)
    {
        var response = (await api.MaintenanceAsync("Alarm", request)).As(AlarmResponse.Parser);
        Assert.Equal(api.Member.Store.CurrentRevision, response.Header.Revision);
        return response;
    }
}
