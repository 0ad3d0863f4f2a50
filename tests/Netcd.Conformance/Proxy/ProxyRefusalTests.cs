using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Proxy;

/// <summary>Invalid command lines and help pages have the same output as in real etcd.</summary>
public sealed class ProxyRefusalTests
{
    [Theory]
    [InlineData("grpc-proxy")]
    [InlineData("grpc-proxy --help")]
    [InlineData("grpc-proxy start --help")]
    [InlineData("gateway")]
    [InlineData("gateway start --help")]
    [InlineData("grpc-proxy start --nope")]
    [InlineData("grpc-proxy start --resolver-ttl x")]
    [InlineData("grpc-proxy start --max-concurrent-streams 4294967296")]
    [InlineData("grpc-proxy start --max-send-bytes 99999999999999999999")]
    [InlineData("grpc-proxy start --dial-keepalive-time 5")]
    [InlineData("grpc-proxy start --self-signed-cert-validity -1")]
    [InlineData("grpc-proxy start --resolver-prefix p")]
    [InlineData("grpc-proxy start --resolver-ttl 5")]
    [InlineData("grpc-proxy start --resolver-prefix p --resolver-ttl 5 --advertise-client-url=")]
    [InlineData("grpc-proxy start --tls-min-version TLS1.1")]
    [InlineData("grpc-proxy start --tls-max-version 1.3")]
    [InlineData("grpc-proxy start --tls-min-version TLS1.3 --tls-max-version TLS1.2")]
    [InlineData("grpc-proxy start --tls-min-version TLS1.3 --listen-cipher-suites TLS_AES_128_GCM_SHA256")]
    [InlineData("grpc-proxy start --auto-tls --self-signed-cert-validity 0")]
    [InlineData("grpc-proxy start --listen-addr 127.0.0.1")]
    [InlineData("grpc-proxy start --listen-addr ADDRESS --cert nofile")]
    [InlineData("grpc-proxy start --listen-addr ADDRESS --advertise-client-url= --metrics-addr 127.0.0.1:1")]
    [InlineData("gateway start --listen-addr nonsense")]
    [InlineData("gateway start --endpoints ADDRESS --listen-addr ADDRESS")]
    public async Task Errors_and_help_equal_those_of_real_etcd(string line)
    {
        var address = $"127.0.0.1:{FreePorts.Take()}";
        var arguments = line.Replace("ADDRESS", address).Split(' ');
        var expected = await ProcessRunner.RunAsync(Programs.GoEtcd, arguments);
        var result = await ProcessRunner.RunAsync(Programs.Netcd, arguments);
        Assert.Equal(expected.ExitCode, result.ExitCode);
        Assert.Equal(expected.Output.TrimEnd(), result.Output.TrimEnd());
        Assert.Equal(Words(expected.Error), Words(result.Error));
    }

    [Fact]
    public void A_log_line_is_no_part_of_the_error_before_it() =>
        Assert.Equal("cannot parse", Words("{\"level\":\"info\"}\ncannot parse{\"level\":\"info\"}\n"));

    // Removes the log lines. Some errors of etcd lack a line end, and another goroutine may log after them.
    private static string Words(string error) => string.Join(
        '\n',
        error.Split('\n')
            .Where(line => !line.StartsWith('{'))
            .Select(line => line.Split("{\"level\":")[0]))
        .TrimEnd('\n');
}
