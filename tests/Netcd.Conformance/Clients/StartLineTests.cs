using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Clients;

public sealed class StartLineTests
{
    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task A_start_logs_the_line_that_Testcontainers_waits_for(ServerKind kind)
    {
        const string Line = "\"msg\":\"grpc service status changed\",\"service\":\"\",\"status\":\"SERVING\"}";
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"));
        await Eventually.UntilAsync("the line is missing", () => Task.FromResult(server.Log.Contains(Line, StringComparison.Ordinal)));
    }
}
