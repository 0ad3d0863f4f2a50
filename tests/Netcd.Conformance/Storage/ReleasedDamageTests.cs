using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Salvage;
using Netcd.Grpc;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Storage;

/// <summary>What a released member knew about its damage still counts: its seal, its mark, and its refused entries.</summary>
public sealed class ReleasedDamageTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public ReleasedDamageTests() => Fixtures.Unpack("netcd-damage-1.tar.gz", _directory.Path);

    private string Data => _directory.File("netcd-damage-1/lone/data");

    public void Dispose() => _directory.Dispose();

    // Without the mark, only the seal shows the damage.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_lone_member_refuses_the_damaged_value_and_serves_all_others(bool hasMark)
    {
        if (!hasMark)
        {
            File.Delete(Data + "/member/damage");
        }

        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, Data);
        using var client = new V3Client(server.ClientUrl);

        var refusal = await Assert.ThrowsAsync<GrpcException>(() => client.RangeAsync(new RangeRequest { Key = V3Client.Bytes("carol") }));
        Assert.Equal(new Status(StatusCode.DataLoss, "netcd: the value of key \"carol\" at revision 4 is damaged"), refusal.Status);
        Assert.Equal(8, (await client.PutAsync("carol", "new")).Header.Revision);
        Assert.Equal("alice=balance=2000 bob=poor carol=new dave=poor erin=last", await KeysAsync(client));
    }

    // The log has two refused transactions. The mark lists the one that would change dave, and has forgotten that for bob.
    [Fact]
    public async Task A_salvage_leaves_out_the_entry_in_the_mark_and_doubts_the_forgotten_one()
    {
        File.Delete(Data + "/member/snap/db");

        var salvaged = await Salvaged.RunAsync(Data);

        Assert.Equal("partial", salvaged.Result);
        Assert.Contains("bob", salvaged.Uncertain.Keys);
        var restored = _directory.File("restored");
        _ = (await ProcessRunner.RunAsync(Programs.NetcdUtl, ["snapshot", "restore", salvaged.Snapshot, $"--data-dir={restored}"])).Success;
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, restored);
        using var client = new V3Client(server.ClientUrl);
        Assert.Matches("^alice=balance=2000 bob=(poor|rich) carol=balance=3000 dave=poor erin=last$", await KeysAsync(client));
    }

    private static async Task<string> KeysAsync(V3Client client) =>
        string.Join(' ', (await client.EverythingAsync()).Kvs.Select(one => $"{one.Key.ToStringUtf8()}={one.Value.ToStringUtf8()}"));
}
