using Netcd.State.Machine.Requests;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Leasing;

/// <summary>A key whose record names a lease that the database does not have.</summary>
public sealed class LostLeaseTests
{
    private const int IgnoreLeaseField = 6;

    [Fact]
    public async Task A_put_that_keeps_a_lost_lease_leaves_the_key_without_a_lease()
    {
        var disk = new SimDisk();
        using (var one = await TestMember.StartAsync(disk))
        {
            await one.AskAsync(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(7, 100));
            await one.PutAsync("put", "1", lease: 7);
            await one.PutAsync("txn", "1", lease: 7);
        }

        using (var backend = Backend.Open(
            disk, "/data/member/snap/db", new BackendOptions(), failure => throw failure))
        {
            using (backend.EnterWrite())
            {
                backend.Delete(BucketId.Lease, [0, 0, 0, 0, 0, 0, 0, 7]);
            }

            backend.Commit();
        }

        using var again = await TestMember.StartAsync(disk);
        var put = await again.AskAsync(
            InternalRequestKind.Put, Messages.Of((1, "put"), (2, "2"), (IgnoreLeaseField, 1)));
        var txn = await again.AskAsync(
            InternalRequestKind.Txn,
            Messages.Of((2, Messages.Operation(2, Messages.Of((1, "txn"), (2, "2"), (IgnoreLeaseField, 1))))));
        Assert.Equal((Refusal.None, Refusal.None), (put.Refusal, txn.Refusal));
        Assert.Equal(("2", "2"), (again.Get("put"), again.Get("txn")));
        Assert.Null(again.Member.Failure);
    }
}
