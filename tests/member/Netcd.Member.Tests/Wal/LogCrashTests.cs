using Netcd.Base;
using Netcd.Base.Records;
using Netcd.TestKit.Disk;
using Netcd.Wal.Snapshots;
using static Netcd.Wal.Tests.WalTestLog;

namespace Netcd.Wal.Tests;

/// <summary>
/// Runs a script that creates, appends, cuts, snapshots, releases and purges. The power is cut at every change that the
/// script makes to the disk, and the remaining log is opened in several ways.
/// </summary>
public sealed class LogCrashTests
{
    private const string SnapPath = "/member/snap";
    private const int SeedsPerPoint = 5;

    [Fact]
    public void Acknowledged_records_survive_a_power_cut_at_every_change()
    {
        var total = Run(new SimDisk(), new Acknowledged());
        Assert.InRange(total, 100, 2000);
        for (var change = 0; change <= total; change++)
        {
            var disk = new SimDisk();
            disk.CutPowerAtChange(change);
            var acknowledged = new Acknowledged();
            try
            {
                Run(disk, acknowledged);
            }
            catch (PowerCutException)
            {
            }

            Check(disk.CrashKeepNothing(), acknowledged, $"change {change}, nothing kept");
            Check(disk.Kill(), acknowledged, $"change {change}, killed");
            for (ulong seed = 0; seed < SeedsPerPoint; seed++)
            {
                Check(disk.Crash(new Prng(seed)), acknowledged, $"change {change}, seed {seed}");
            }
        }
    }

    [Theory]
    [InlineData(SimCall.Write, 28)]
    [InlineData(SimCall.SyncData, 5)]
    [InlineData(SimCall.Allocate, 28)]
    [InlineData(SimCall.Rename, 5)]
    [InlineData(SimCall.SyncDirectory, 5)]
    [InlineData(SimCall.SetLength, 5)]
    public void A_failed_call_ends_the_script_and_loses_no_acknowledged_record(SimCall call, int error)
    {
        var reference = new SimDisk();
        Run(reference, new Acknowledged());
        var total = reference.Calls(call);
        Assert.True(total > 0);
        for (var number = 1; number <= total; number++)
        {
            var disk = new SimDisk();
            disk.FailCall(call, number, error);
            var acknowledged = new Acknowledged();
            var failure = Record.Exception(() => Run(disk, acknowledged));

            // A missing reservation for the next segment is no error until the segment is needed.
            Assert.True(failure is IOException || (failure is null && call == SimCall.Allocate), $"{number}: {failure}");
            Check(disk.CrashKeepNothing(), acknowledged, $"{call} {number}");
            Check(disk.Crash(new Prng((ulong)number)), acknowledged, $"{call} {number} seeded");
        }
    }

    [Fact]
    public void After_a_failed_sync_what_the_next_process_reads_survives_a_reboot()
    {
        var reference = new SimDisk();
        Run(reference, new Acknowledged());
        for (var number = 1; number <= reference.Calls(SimCall.SyncData); number++)
        {
            var disk = new SimDisk { Chance = number % 2 == 0 ? null : new Prng((ulong)number) };
            disk.FailCall(SimCall.SyncData, number, 5);
            var acknowledged = new Acknowledged();
            Assert.Throws<IOException>(() => Run(disk, acknowledged));
            disk.ForgetProcess();
            Check(disk, acknowledged, $"sync {number}");
        }
    }

    [Theory]
    [InlineData(true, 1, 3)]
    [InlineData(false, 10, 11)]
    public void A_start_rewrites_only_what_may_be_unsynced(bool hasStates, int megabytesMin, int megabytesMax)
    {
        var disk = NewDisk();
        using (var log = WriteAheadLog.Create(disk, WalPath, "meta"u8))
        {
            for (ulong index = 1; index <= 10; index++)
            {
                AppendAndPersist(log, hasStates ? NewState(index) : default, NewEntry(index, bytes: 1 << 20));
            }
        }

        var before = disk.BytesWritten;
        WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out _).Dispose();
        Assert.InRange((disk.BytesWritten - before) >> 20, megabytesMin, megabytesMax - 1);
        Assert.Equal(10, WriteAheadLog.Read(disk.CrashKeepNothing(), WalPath, WalSnapshot.Start).Entries.Count);
    }

    private static int Run(SimDisk disk, Acknowledged acknowledged)
    {
        disk.CreateDirectory(SnapPath);
        disk.SyncDirectory("/");
        disk.SyncDirectory("/member");
        var snapshots = new SnapshotDirectory(disk, SnapPath);
        var log = WriteAheadLog.Create(disk, WalPath, "meta"u8, SmallSegments);
        acknowledged.Created = true;
        for (ulong index = 1; index <= 24; index++)
        {
            var entry = NewEntry(index, bytes: index % 5 == 0 ? 3000 : 150);
            acknowledged.State = NewState(index - 1);
            AppendAndPersist(log, acknowledged.State, entry);
            acknowledged.LastIndex = index;
            while (index % 4 == 0 && log.PrepareStep())
            {
            }

            if (index == 9)
            {
                log.Dispose();
                log = WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out _, SmallSegments);
            }

            if (index is 8 or 16)
            {
                var record = NewSnapshot(index - 2);
                snapshots.Save(new Snapshot(
                    new SnapshotMetadata(record.Index, record.Term, record.ConfState!), "{}"u8.ToArray()));
                log.SaveSnapshot(record);
                acknowledged.Snapshot = record.Index.Value;
                log.ReleaseTo(record.Index);
                FilePurger.Purge(disk, WalPath, ".wal", 1, onlyUnlocked: true);
                FilePurger.Purge(disk, SnapPath, ".snap", 1, onlyUnlocked: false);
            }
        }

        log.Dispose();
        return disk.Changes;
    }

    private static void Check(SimDisk disk, Acknowledged acknowledged, string place)
    {
        if (!WriteAheadLog.Exists(disk, WalPath))
        {
            Assert.False(acknowledged.Created, place);
            return;
        }

        try
        {
            var damaged = new List<Exception>();
            var valid = WriteAheadLog.ValidSnapshots(disk, WalPath);
            var snapshot = new SnapshotDirectory(disk, SnapPath).LoadNewest(valid, damaged);
            var start = snapshot is null
                ? WalSnapshot.Start
                : new WalSnapshot(snapshot.Metadata.Index, snapshot.Metadata.Term);
            Assert.True(start.Index.Value >= acknowledged.Snapshot, $"{place}: snapshot {start.Index}");
            LogIndex appended;
            using (var log = WriteAheadLog.Open(disk, WalPath, start, out var content, SmallSegments))
            {
                var last = start.Index + (ulong)content.Entries.Count;
                Assert.True(last.Value >= acknowledged.LastIndex, $"{place}: last {last}");
                Assert.True(content.State.Commit.Value + 1 >= acknowledged.LastIndex, $"{place}: {content.State}");
                Assert.True(content.FoundSnapshot);
                AppendAndPersist(log, NewState(last.Value), NewEntry(last.Value + 1));
                appended = last.Next;
            }

            var again = WriteAheadLog.Read(disk.CrashKeepNothing(), WalPath, start);
            Assert.Equal(appended, start.Index + (ulong)again.Entries.Count);
        }
        catch (Exception failure) when (failure is not Xunit.Sdk.XunitException)
        {
            Assert.Fail($"{place}: {failure}");
        }
    }

    private sealed class Acknowledged
    {
        internal bool Created { get; set; }

        internal ulong LastIndex { get; set; }

        internal ulong Snapshot { get; set; }

        internal HardState State { get; set; }
    }
}
