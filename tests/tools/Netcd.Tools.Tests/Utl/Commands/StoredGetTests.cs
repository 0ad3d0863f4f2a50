using Netcd.Utl.Tests.Support;

namespace Netcd.Utl.Tests.Commands;

/// <summary>Tests <c>get</c> and the other reading commands on files.</summary>
public sealed class StoredGetTests : IDisposable
{
    private readonly WorkFiles _files = new();
    private string? _data;

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("/after-auth", "/after-auth\nyes\n")]
    [InlineData("/after-auth --print-value-only", "yes\n")]
    [InlineData("/after-auth --print-value-only --hex", "\\x79\\x65\\x73\n")]
    [InlineData("/lease/ --prefix --keys-only --order=DESCEND --limit=2", "/lease/two/k1\n\n/lease/one/k2\n\n")]
    [InlineData("/lease/one/k1 /lease/one/k2 --keys-only", "/lease/one/k1\n\n")]
    [InlineData("nothing", "")]
    public async Task Output_equals_that_of_etcdctl(string arguments, string expected)
    {
        var result = await GetAsync(arguments);
        Assert.Equal((0, expected, ""), result);
    }

    [Fact]
    public async Task Json_omits_zero_fields()
    {
        var (_, output, _) = await GetAsync("/lease/ --prefix --limit=1 -w json");
        Assert.StartsWith("{\"header\":{\"revision\":479},\"kvs\":[{\"key\":\"L2xlYXNlL29uZS9rMQ==\",", output, Ordinal);
        Assert.EndsWith(",\"lease\":1001}],\"more\":true,\"count\":3}\n", output, Ordinal);
        Assert.Equal("{\"header\":{\"revision\":479}}\n", (await GetAsync("nothing -w json")).Output);
    }

    [Fact]
    public async Task Count_only_prints_no_keys()
    {
        var (_, output, _) = await GetAsync("/lease/ --prefix --count-only -w fields");
        Assert.Equal(
            "\"ClusterID\" : 0\n\"MemberID\" : 0\n\"Revision\" : 479\n\"RaftTerm\" : 0\n\"More\" : false\n\"Count\" : 3\n",
            output);
    }

    [Theory]
    [InlineData("", 128, "get command needs one argument as key and an optional argument as range_end")]
    [InlineData("a b --prefix", 128, "too many arguments, only accept one argument when `--prefix` or `--from-key` is set")]
    [InlineData("a --keys-only --count-only", 128, "`--keys-only` and `--count-only` cannot be set at the same time, choose one")]
    [InlineData("a --count-only", 128, "--count-only is only for `--write-out=fields`")]
    [InlineData("a -w table", 4, "table not supported as output format")]
    [InlineData("a --order=up", 4, "bad sort order up")]
    [InlineData("a --rev=1", 1, "revision 1 has been compacted")]
    public async Task Bad_request_is_refused(string arguments, int code, string error)
    {
        var result = await GetAsync(arguments);
        Assert.Equal((code, "", $"Error: {error}\n"), result);
    }

    [Theory]
    [InlineData("get a")]
    [InlineData("du")]
    [InlineData("k8s get pods")]
    [InlineData("history a")]
    [InlineData("diff --rev=1..2")]
    public async Task Commands_without_a_store_name_the_missing_flag(string line)
    {
        var (code, _, error) = await Tool.RunAsync(line.Split(' '));
        Assert.Equal(1, code);
        Assert.EndsWith("Error: required flag(s) \"from\" not set\n", error, Ordinal);
    }

    [Theory]
    [InlineData("du /registry/", "/registry/pods/")]
    [InlineData("k8s get nodes", "logging.machine.vm ")]
    [InlineData("history /registry/ranges/servicenodeports", "revision 212: version 2, ")]
    [InlineData("diff /registry/pods/ --rev=200..260", "/registry/pods/")]
    [InlineData("get /registry/minions/logging.machine.vm -w yaml", "# /registry/minions/logging.machine.vm\napiVersion: v1\n")]
    public async Task Commands_that_read_clusters_also_read_files(string line, string expected)
    {
        var path = _files.KubeRegistry();
        var (code, output, error) = await Tool.RunAsync([.. line.Split(' '), $"--from={path}"]);
        Assert.Equal((0, ""), (code, error));
        Assert.Contains(expected, output, Ordinal);
    }

    private const StringComparison Ordinal = StringComparison.Ordinal;

    private async Task<(int Code, string Output, string Error)> GetAsync(string arguments)
    {
        _data ??= _files.DataDirectory("etcd-3.5.30-datadir");
        return await Tool.RunAsync(
            ["get", .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries), $"--from={_data}"]);
    }
}
