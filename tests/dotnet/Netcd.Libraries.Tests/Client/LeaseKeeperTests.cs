using Netcd.Client.Telemetry;
using Netcd.Grpc.Client;

namespace Netcd.Client.Tests;

public sealed class LeaseKeeperTests
{
    [Fact]
    public async Task The_stream_is_opened_again_after_an_unexpected_exception()
    {
        using var member = new FakeMember(FakeConduct.RefusesStreams);
        var observer = new CountingObserver(throws: true);
        await using var client = new EtcdClient(
            new EtcdClientOptions { Endpoints = [member.Endpoint], Observer = observer });
        await using var keepAlive = client.Leases.KeepAlive(1);

        await member.UntilAsync(_ => observer.Failures > 1);
        Assert.InRange(member.Calls, 2, int.MaxValue);
    }

    [Fact]
    public async Task A_failed_stream_is_opened_again_only_while_there_are_leases()
    {
        using var member = new FakeMember(FakeConduct.RefusesStreams);
        var observer = new CountingObserver(throws: false);
        await using var client = new EtcdClient(
            new EtcdClientOptions { Endpoints = [member.Endpoint], Observer = observer });
        await using (client.Leases.KeepAlive(1))
        {
            await member.UntilAsync(_ => observer.Failures > 0);
        }

        var before = observer.Failures;
        await Task.Delay(1500);
        var idle = observer.Failures;
        await using var keepAlive = client.Leases.KeepAlive(2);
        await member.UntilAsync(_ => observer.Failures > idle);

        // One stream may have been on its way.
        Assert.InRange(idle - before, 0, 1);
    }

    private sealed class CountingObserver(bool throws) : IClientObserver
    {
        private int _failures;

        public int Failures => Volatile.Read(ref _failures);

        public Task<byte[]> ObserveAsync(string path, TimeProvider time, long began, Task<byte[]> call) => call;

        public void StreamFailed(string endpoint, GrpcException problem)
        {
            Interlocked.Increment(ref _failures);
            ObjectDisposedException.ThrowIf(throws, this);
        }

        public void AttemptFailed(string endpoint, string path, GrpcException problem)
        {
        }

        public void ConnectionFailed(string endpoint, GrpcException problem)
        {
        }

        public void SetAside(string endpoint)
        {
        }

        public void Warn(string warning)
        {
        }

        public void LeaseLost(long lease)
        {
        }
    }
}
