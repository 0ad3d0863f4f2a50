using Netcd.Grpc.Server.Accepting;
using Netcd.TestKit;
using Netcd.Tls.Serving;

namespace Netcd.Grpc.Server.Tests.Tls;

public sealed class HandshakeWorkTests
{
    [Fact]
    public async Task A_handshake_does_not_compute_on_the_thread_that_received_its_data()
    {
        using var patience = new Patience(TimeSpan.FromSeconds(10), new HalfOpenGate(1), new ManualTime(), () => false);
        patience.Begin();
        var work = new HandshakeWork(new HandshakeTurns(1), patience);
        var isOnPool = await Task.Factory.StartNew(
            async () =>
            {
                var turn = work.BeginAsync();
                Assert.False(SpinWait.SpinUntil(() => turn.GetAwaiter().IsCompleted, 20));
                await turn;
                return Thread.CurrentThread.IsThreadPoolThread;
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default).Unwrap();
        Assert.True(isOnPool);
    }
}
