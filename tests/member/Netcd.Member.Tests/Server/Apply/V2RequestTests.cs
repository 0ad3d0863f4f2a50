using System.Text;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.State.Machine.Apply;
using Netcd.TestKit;
using Netcd.Wal;

namespace Netcd.Server.Tests.Apply;

public sealed class V2RequestTests
{
    [Theory]
    [InlineData("PUT", "/0/members/6803b3643a72a755/attributes", 0x6803b3643a72a755)]
    [InlineData("PUT", "/0/members/1/attributes", 1)]
    [InlineData("POST", "/0/members/1/attributes", 0)]
    [InlineData("PUT", "/0/members/1/raftAttributes", 0)]
    [InlineData("PUT", "/0/members/attributes", 0)]
    [InlineData("PUT", "/0/members//attributes", 0)]
    [InlineData("PUT", "/0/members/10000000000000000/attributes", 0)]
    [InlineData("PUT", "/0/members/00000000000000001/attributes", 0)]
    [InlineData("PUT", "/0/version", 0)]
    public void Only_a_put_of_a_members_attributes_publishes_it(string method, string path, ulong member)
    {
        var request = new V2Request(1, method, path, """{"name":"m"}"""u8.ToArray());

        Assert.Equal(member != 0, request.TryReadAttributes(out var found));
        Assert.Equal(new MemberId(member), found.Id);
    }

    [Theory]
    [InlineData("PUT",    "/1/key",              true)]
    [InlineData("POST",   "/1/queue",            true)]
    [InlineData("PUT",    "/1/folder/_key",      true)]
    [InlineData("PUT",    "/1/_key",             false)]
    [InlineData("PUT",    "/1/_coreos.com/lock", false)]
    [InlineData("PUT",    "/1",                  false)]
    [InlineData("DELETE", "/1/key",              false)]
    [InlineData("QGET",   "/1/key",              false)]
    [InlineData("GET",    "/1/key",              false)]
    [InlineData("SYNC",   "",                    false)]
    [InlineData("PUT",    "/0/other",            false)]
    [InlineData("PUT",    "/2/users",            false)]
    [InlineData("PUT",    "/2/enabled",          false)]
    [InlineData("PUT",    "/2/users/root",       true)]
    public void Only_writes_to_visible_keys_leave_user_data(string method, string path, bool expected) =>
        Assert.Equal(expected, new V2Request(1, method, path, default).WritesUserKey);

    [Fact]
    public void A_value_may_be_any_bytes()
    {
        var request = new V2Request(1, "PUT", "/1/key", new byte[] { 0xff, 0, 0x80 });

        Assert.Equal(request.Value.ToArray(), V2Request.Parse(request.Encode()).Value.ToArray());
    }

    [Fact]
    public void Requests_are_encoded_as_Go_encodes_them()
    {
        var directory = Directory.CreateTempSubdirectory("netcd-v2-").FullName;
        try
        {
            Fixtures.Unpack("etcd-3.5.30-datadir.tar.gz", directory);
            var log = WriteAheadLog.Read(RealDisk.Instance, directory + "/data/member/wal", WalSnapshot.Start);
            var requests = log.Entries.Where(entry => entry.Data.Length > 0 && entry.Data.Span[0] == 0x08
                && entry.Type == EntryType.Normal).ToArray();
            var attributes = V2Request.Parse(requests[0].Data.Span);
            var member = new ClusterMember(
                new MemberId(0x6803b3643a72a755), "fix1", [], ["http://127.0.0.1:41379"], IsLearner: false);
            Assert.Equal(requests[0].Data.ToArray(), V2Request.OfAttributes(attributes.Id, member).Encode());
            var version = V2Request.Parse(requests[1].Data.Span);
            Assert.Equal("3.5.0", Encoding.UTF8.GetString(version.Value.Span));
            Assert.Equal(requests[1].Data.ToArray(), V2Request.OfVersion(version.Id, "3.5.0").Encode());
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }
}
