using Netcd.Base;
using Netcd.State.Machine.Membership;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Boot;

/// <summary>
/// Other releases may leave outdated membership data in the database. The log decides, and the database is corrected.
/// </summary>
public sealed class StoredMembershipTests
{
    private const string Database = "/data/member/snap/db";
    private static readonly MemberId Stranger = new(99);

    [Theory]
    [InlineData("peer URLs of before an update")]
    [InlineData("neither name nor client URLs")]
    [InlineData("a promoted learner")]
    [InlineData("no members")]
    [InlineData("a member that was removed")]
    [InlineData("a member as removed")]
    [InlineData("another cluster version")]
    public async Task Membership_in_the_database_is_corrected_from_the_log(string what)
    {
        var disk = new SimDisk();
        ClusterMember expected;
        string version;
        using (var one = await TestMember.StartAsync(disk))
        {
            await one.PassUntilAsync(TimeSpan.FromSeconds(1), () => one.Member.ClusterVersion.Length > 0);
            expected = Assert.Single(one.Member.Members);
            version = one.Member.ClusterVersion;
        }

        Change(disk, store => Falsify(store, what, expected));
        using (var one = new TestMember(disk))
        {
            AssertSame(expected, Assert.Single(one.Member.Members));
            Assert.Empty(one.Member.RemovedMembers);
            Assert.Equal(version, one.Member.ClusterVersion);
        }

        Change(disk, store =>
        {
            var view = store.Read();
            AssertSame(expected, Assert.Single(view.Members));
            Assert.Empty(view.Removed);
            Assert.Equal(version, view.Version);
        });
    }

    private static void Falsify(MembershipStore store, string what, ClusterMember member)
    {
        switch (what)
        {
            case "peer URLs of before an update":
                store.Put(member with { PeerUrls = ["http://127.0.0.1:9"] });
                break;
            case "neither name nor client URLs":
                store.Put(member with { Name = "", ClientUrls = [] });
                break;
            case "a promoted learner":
                store.Put(member with { IsLearner = true });
                break;
            case "no members":
                store.Delete(member.Id);
                break;
            case "a member that was removed":
                store.Put(member with { Id = Stranger });
                break;
            case "a member as removed":
                store.Remove(member.Id);
                break;
            default:
                store.PutVersion("3.4.0");
                break;
        }
    }

    private static void AssertSame(ClusterMember expected, ClusterMember actual) =>
        Assert.Equal(MemberJson.Write(expected), MemberJson.Write(actual));

    private static void Change(SimDisk disk, Action<MembershipStore> change)
    {
        using var backend = Backend.Open(disk, Database, new BackendOptions(), failure => throw failure);
        using (backend.EnterWrite())
        {
            change(new MembershipStore(backend));
        }

        backend.Commit();
    }
}
