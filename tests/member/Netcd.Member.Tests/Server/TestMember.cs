using System.Diagnostics;
using System.Text;
using Netcd.Server.Loops;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Requests;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests;

/// <summary>The running member of a single-member cluster, with helpers for requests.</summary>
internal sealed class TestMember : IDisposable
{
    internal const string DataDirectory = "/data";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly TaskCompletionSource<Exception> _fatal = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal TestMember(SimDisk disk, Func<MemberOptions, MemberOptions>? change = null, bool starts = true)
    {
        Disk = disk;
        var options = new MemberOptions
        {
            Name = "one",
            DataDirectory = DataDirectory,
            InitialCluster = [new InitialMember("one", ["http://127.0.0.1:2380"])],
            AdvertiseClientUrls = ["http://127.0.0.1:2379"],
            Disk = disk,
            Time = Time,
            Seed = 1,
            OnFatal = failure => _fatal.TrySetResult(failure),
        };
        Member = Member.Open(change?.Invoke(options) ?? options);
        Member.OnBatchAnswered(() => Flushes++);
        if (starts)
        {
            Member.Start();
        }
    }

    internal SimDisk Disk { get; }

    internal ManualTime Time { get; } = new();

    internal Member Member { get; }

    internal int Flushes { get; private set; }

    internal Task<Exception> Fatal => _fatal.Task.WaitAsync(Patience);

    public void Dispose() => Member.Dispose();

    internal static async Task<TestMember> StartAsync(
        SimDisk? disk = null, Func<MemberOptions, MemberOptions>? change = null)
    {
        var member = new TestMember(disk ?? new SimDisk(), change);
        await member.Member.Ready.WaitAsync(Patience);
        return member;
    }

    internal Task<MemberReply> AskAsync(InternalRequestKind kind, byte[] request) =>
        Ask(kind, request).Result.WaitAsync(Patience);

    /// <summary>
    /// Like <see cref="AskAsync"/>, but returns a waiter, which has the answer as soon as it is given.
    /// </summary>
    internal ReplyWaiter Ask(InternalRequestKind kind, byte[] request, string user = "", ulong authRevision = 0)
    {
        var waiter = new ReplyWaiter();
        var id = Member.NextRequestId();
        Member.Propose(id, InternalRequestEncoder.Encode(kind, request, id, Encoding.UTF8.GetBytes(user), authRevision), waiter);
        return waiter;
    }

    internal ReplyWaiter Put(string key, string value, long lease = 0) =>
        Ask(InternalRequestKind.Put, Messages.Put(key, value, lease));

    internal Task<MemberReply> PutAsync(string key, string value, long lease = 0) =>
        AskAsync(InternalRequestKind.Put, Messages.Put(key, value, lease));

    /// <summary>
    /// Advances time in steps until a condition holds that depends on threads as well as on time. On a busy machine, no
    /// fixed number of steps would be enough.
    /// </summary>
    internal async Task PassUntilAsync(TimeSpan step, Func<bool> isDone, Func<Task>? between = null)
    {
        var clock = Stopwatch.StartNew();
        while (!isDone())
        {
            Assert.True(clock.Elapsed < Patience, "the condition was not met in time");
            Time.Advance(step);
            await (between?.Invoke() ?? PutAsync("fence", "x"));
        }
    }

    internal Task<MemberReply> ReadIndexAsync() => ReadIndex().Result.WaitAsync(Patience);

    internal ReplyWaiter ReadIndex()
    {
        var waiter = new ReplyWaiter();
        Member.ReadIndex(waiter);
        return waiter;
    }

    internal string? Get(string key)
    {
        var status = Member.Store.Range(new RangeQuery { Key = Encoding.UTF8.GetBytes(key) }, out var selection);
        Assert.Equal(StoreStatus.Ok, status);
        Assert.NotNull(selection);
        var value = selection.KvCount == 0 ? null : Encoding.UTF8.GetString(selection.KeyValueAt(0).Value);
        selection.Release();
        return value;
    }

    internal uint HashKeyValues()
    {
        Assert.Equal(StoreStatus.Ok, Member.Store.HashKeyValues(0, out var hash, out _));
        return hash.Hash;
    }

    /// <summary>Switches the machine off, and returns the contents of its disk as a new machine finds them.</summary>
    internal async Task<SimDisk> CutPowerAsync(Func<SimDisk, SimDisk> survive)
    {
        Disk.CutPowerAtChange(0);
        _ = PutAsync("after the cut", "x");
        await Fatal;
        var disk = survive(Disk);
        Member.Dispose();
        return disk;
    }
}
