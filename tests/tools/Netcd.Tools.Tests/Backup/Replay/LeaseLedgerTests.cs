using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;

namespace Netcd.Backup.Tests.Replay;

/// <summary>Lease 1 is revoked and lease 2 granted between revision 10 at second 10 and revision 20 at second 12.</summary>
public sealed class LeaseLedgerTests
{
    [Theory]
    //          revision second used  attached later  expected
    [InlineData(9,       9.0,   "",   "",      "",    "1")]
    [InlineData(10,      9.5,   "",   "",      "",    "1")]
    [InlineData(21,      13.0,  "",   "",      "",    "2")]
    [InlineData(15,      10.5,  "",   "",      "",    "1")]
    [InlineData(15,      11.5,  "",   "",      "",    "2")]
    [InlineData(15,      10.5,  "12", "",      "",    "2")]
    [InlineData(15,      11.5,  "1",  "1",     "",    "12")]
    [InlineData(15,      11.5,  "1",  "",      "1",   "12")]
    [InlineData(15,      10.5,  "3",  "3",     "",    "13")]
    [InlineData(15,      10.5,  "3",  "",      "",    "1")]
    [InlineData(15,      11.5,  "",   "",      "2",   "")]
    [InlineData(19,      11.5,  "",   "",      "2",   "2")]
    public void Keys_decide_first_and_then_the_nearer_list(
        long revision, double second, string used, string attached, string later, string expected)
    {
        foreach (var isComplete in new[] { false, true })
        {
            var snapshot = new SnapshotName(1, At(0), 1, "", "", IsEncrypted: false);
            var point = new RestorePoint(new RestorableSpan([snapshot], [], new ClusterMoment(99, At(99))), revision, Time: null);
            var ledger = new LeaseLedger(point, snapshot, [new GrantedLease(1, 100)]);
            ledger.Add(new GrantedLease(3, 300));
            ledger.Reached(new RevisionStart(revision, At(second), At(second)));
            Ids(later).ToList().ForEach(id => ledger.UsedLater(id, revision + 3));
            ledger.Add(new LeaseChange(new(10, At(10)), new(20, At(12)), isComplete, [new(2, 200)], isComplete ? [] : [1]));
            Assert.Equal(Ids(expected).Select(static id => new GrantedLease(id, id * 100)), ledger.Resolve(Ids(used), Ids(attached)));
        }
    }

    [Theory]
    [InlineData(10, 10.001, "1", "1")]
    [InlineData(12, null,   "",  "1")]
    [InlineData(20, null,   "",  "2")]
    public void Between_two_runs_the_revision_decides(long revision, double? second, string used, string expected)
    {
        var snapshot = new SnapshotName(1, At(0), 1, "", "", IsEncrypted: false);
        var span = new RestorableSpan([snapshot], [], new ClusterMoment(99, At(9999)));
        var ledger = new LeaseLedger(new RestorePoint(span, revision, second is { } time ? At(time) : null), snapshot, [new(1, 100)]);
        ledger.Reached(new RevisionStart(revision, At(3600), At(10)));
        ledger.Add(new LeaseChange(new(10, At(10)), new(20, At(3600)), IsComplete: true, [new(2, 200)], []));
        Assert.Equal(Ids(expected), ledger.Resolve(Ids(used), Ids("")).Select(static lease => lease.Id).ToHashSet());
    }

    private static DateTimeOffset At(double second) => DateTimeOffset.UnixEpoch.AddSeconds(second);

    private static HashSet<long> Ids(string digits) => [.. digits.Select(static digit => (long)(digit - '0'))];
}
