using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Scripts;

public sealed class UserSettingsTests
{
    private static readonly string[] Names =
        ["ETCD_CONFIG_FILE", "ETCDCTL_ENDPOINTS", "AWS_ENDPOINT_URL_S3", "HELM_KUBEAPISERVER", "http_proxy", "HTTPS_PROXY"];

    [Fact]
    public async Task Programs_get_none_of_the_users_settings() =>
        Assert.Empty((await ProcessRunner.RunAsync("printenv", Names)).Output);

    [Fact]
    public async Task That_holds_in_a_shell_that_has_them_all()
    {
        var result = await ProcessRunner.RunAsync(
            "dotnet",
            ["test", typeof(UserSettingsTests).Assembly.Location, "--filter", nameof(Programs_get_none_of_the_users_settings)],
            environment: Names.ToDictionary(name => name, _ => $"http://127.0.0.1:{FreePorts.Take()}", StringComparer.Ordinal));
        Assert.Matches(@"Failed: +0, Passed: +1,", result.Success);
    }
}
