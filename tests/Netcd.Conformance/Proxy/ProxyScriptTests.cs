using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Netcd.Conformance.Ctl;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Proxy;

/// <summary>
/// Runs the same commands of real etcdctl through Go's grpc-proxy with Go's etcd, through netcd's with netcd, and in
/// mixed combinations. Output, exit codes and errors must be the same.
/// </summary>
[StartsEarly]
public sealed partial class ProxyScriptTests
{
    // The results with only real programs. Each script runs only once.
    private static readonly ConcurrentDictionary<string, Lazy<Task<List<string>>>> Expected =
        new(StringComparer.Ordinal);

    // netcd's proxy with netcd runs all scripts. Mixed combinations run only those that use the proxy's own functions,
    // each script in one direction.
    public static TheoryData<string, ServerKind, ServerKind> Runs()
    {
        var runs = new TheoryData<string, ServerKind, ServerKind>();
        foreach (var name in CtlScript.Names())
        {
            runs.Add(name, ServerKind.Netcd, ServerKind.Netcd);
        }

        runs.Add("auth", ServerKind.Netcd, ServerKind.Go);
        runs.Add("kv", ServerKind.Netcd, ServerKind.Go);
        runs.Add("lease", ServerKind.Go, ServerKind.Netcd);
        runs.Add("txn", ServerKind.Go, ServerKind.Netcd);
        return runs;
    }

    [Theory]
    [MemberData(nameof(Runs))]
    public async Task The_results_of_a_script_equal_those_of_real_programs(
        string name, ServerKind proxy, ServerKind server)
    {
        var script = CtlScript.Read(name);
        var expected = await Expected.GetOrAdd(
            name, _ => new Lazy<Task<List<string>>>(() => RunAsync(script, ServerKind.Go, ServerKind.Go))).Value;
        var results = await RunAsync(script, proxy, server);
        var differences = expected.Zip(results).Where(pair => !IsRight(pair.First, pair.Second, proxy))
            .Select(pair => $"{pair.First}-- but here:\n{pair.Second}").ToList();
        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    // Only netcd's proxy sends a header with its member list. The formats that print it must show a cluster ID.
    private static bool IsRight(string expected, string result, ServerKind proxy)
    {
        var command = expected.Split('\n')[0];
        if (proxy != ServerKind.Netcd || !command.Contains("member list", StringComparison.Ordinal)
            || !command.Split(' ', ':').Intersect(["json", "fields", "protobuf"], StringComparer.Ordinal).Any())
        {
            return Calm(expected) == Calm(result);
        }

        var rest = ListHeader().Replace(result, "");
        return rest != result && (expected.Contains("stderr: panic:", StringComparison.Ordinal)
            ? rest.Contains("\"ENDPOINT\"", StringComparison.Ordinal)
                && rest.EndsWith("exit code 0\nstderr: \n", StringComparison.Ordinal)
            : rest == expected);
    }

    // As JSON, as fields, or as protobuf, where it ends with the term and the tag of the members.
    [GeneratedRegex("""
        "header":\{"cluster_id":"?[1-9a-f][^}]*\},|"ClusterID" : [1-9]\d*\n|(?<=list.*\n)\n[\s\S]\x08[\s\S]+\x20.(?=\x12)
        """, RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex ListHeader();

    // Real etcdctl 3.5 panics on a member list without a header, which is what Go's proxy returns. Removes the
    // addresses from the panic.
    private static string Calm(string result) =>
        result.Contains("stderr: panic:", StringComparison.Ordinal) ? result.Split("goroutine")[0] : result;

    private static Task<List<string>> RunAsync(CtlScript script, ServerKind proxy, ServerKind server) =>
        CtlRun.RunAsync(
            script, CtlTool.Go, server,
            async url => await GrpcProxy.StartAsync(proxy, new Uri(url).Authority));
}
