using Netcd.CommandLine;
using Netcd.Proxy.Discovery;

namespace Netcd.Proxy.Tests;

public sealed class ProxyProgramTests
{
    [Theory]
    [InlineData("grpc-proxy start --listen-addr=127.0.0.1:0 --advertise-client-url=")]
    [InlineData("grpc-proxy start --listen-addr=127.0.0.1:0 --discovery-srv=example.test")]
    [InlineData("gateway start --listen-addr=127.0.0.1:0 --discovery-srv=example.test")]
    public async Task A_proxy_that_is_stopped_while_it_starts_ends_normally(string arguments)
    {
        using var console = new ProgramConsole(Stream.Null, Stream.Null, Stream.Null, new Dictionary<string, string>());
        var isReady = false;
        var parts = new ProxyParts(new SilentRecords(), () =>
        {
            isReady = true;
            return null;
        });

        var code = await ProxyProgram.RunAsync(
            arguments.Split(' '), new ProgramVersion("3.6.0", "3.6"), console, parts, new CancellationToken(canceled: true));

        Assert.Equal(ExitCodes.Success, code);
        Assert.False(isReady);
    }

    private sealed class SilentRecords : ISrvRecords
    {
        public Task<IReadOnlyList<SrvEndpoint>> LookUpAsync(string name, CancellationToken cancellation) =>
            new TaskCompletionSource<IReadOnlyList<SrvEndpoint>>().Task.WaitAsync(cancellation);
    }
}
