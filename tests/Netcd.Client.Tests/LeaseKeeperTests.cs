using Netcd.Client.Telemetry;
using Netcd.Grpc.Client;

namespace Netcd.Client.Tests;

public sealed class LeaseKeeperTests
{
    [Fact]
    public async Task The_stream_is_opened_again_after_an_unexpected_exception()
    {
        using var member = new FakeMember(FakeConduct.RefusesStreams);
        var observer = new ThrowingObserver();
        await using var client = new EtcdClient(
            new EtcdClientOptions { Endpoints = [member.Endpoint], Observer = observer });
        await using var keepAlive = client.Leases.KeepAlive(1);

        await member.UntilAsync(_ => observer.Failures > 1);
        Assert.InRange(member.Calls, 2, int.MaxValue);
    }

    private sealed class ThrowingObserver : IClientObserver
    {
        private int _failures;

        public int Failures => Volatile.Read(ref _failures);

        public Task<byte[]> ObserveAsync(string path, TimeProvider time, long began, Task<byte[]> call) => call;

        public void StreamFailed(string endpoint, GrpcException problem)
        {
            Interlocked.Increment(ref _failures);
            throw new ObjectDisposedException("logger");
        }

        public void AttemptFailed(string endpoint, string path, GrpcException problem)
        {
        }

        public void ConnectionFailed(string endpoint, GrpcException problem)
        {
        }

        public void LeaseLost(long lease)
        {
        }
    }
}
