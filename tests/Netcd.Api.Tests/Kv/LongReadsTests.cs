using Google.Protobuf;
using Netcd.Api.Kv;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Api.Tests.Kv;

public sealed class LongReadsTests
{
    [Fact]
    public async Task Reads_beyond_the_limit_wait_outside_the_pool_and_begin_in_order()
    {
        var reads = new LongReads(runningMax: 1);
        using var mayEnd = new ManualResetEventSlim();
        var begun = new System.Collections.Concurrent.ConcurrentQueue<int>();
        foreach (var number in Enumerable.Range(0, 200))
        {
            reads.Run(new Read(() =>
            {
                begun.Enqueue(number);
                mayEnd.Wait(TestTimeout.Token());
            }));
        }

        // The pool begins its work in order, so all reads in its queue would be ahead of this.
        var passed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Eventually.TrueAsync(() => !begun.IsEmpty);
        ThreadPool.UnsafeQueueUserWorkItem(new Read(passed.SetResult), preferLocal: false);
        await passed.Task.WaitAsync(TestTimeout.Token());
        Assert.Equal([0], begun);

        mayEnd.Set();
        await Eventually.TrueAsync(() => begun.Count == 200);
        Assert.Equal(Enumerable.Range(0, 200), begun);
    }

    [Theory]
    [InlineData("Range")]
    [InlineData("Txn")]
    public async Task A_long_read_is_skipped_if_its_client_has_given_up(string name)
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("k", "v");
        var range = new RangeRequest
        {
            Key = TestApi.Bytes("a"), RangeEnd = TestApi.Bytes("z"), SortTarget = RangeRequest.Types.SortTarget.Value,
        };
        IMessage request = name == "Range" ? range : new TxnRequest { Success = { new RequestOp { RequestRange = range } } };
        Assert.True(api.Methods.TryGet($"/etcdserverpb.KV/{name}", out var method));
        var call = new TestCall { IsOver = true };

        call.Run(method, request.ToByteArray(), new TestMetadata([]));

        Assert.Equal(StatusCode.DeadlineExceeded, (await call.Result).Status.Code);
    }

    private sealed class Read(Action work) : IThreadPoolWorkItem
    {
        public void Execute() => work();
    }
}
