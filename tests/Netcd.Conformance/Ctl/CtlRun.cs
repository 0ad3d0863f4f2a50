using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Ctl;

/// <summary>
/// Runs a script with one tool and a new member, and returns the results of each command. Values that differ between
/// runs are removed: ports, times, lease IDs, file sizes and the server's version.
/// </summary>
internal sealed partial class CtlRun
{
    // Every run uses the same URL, because the cluster ID and member ID are derived from it. Nothing listens there. The
    // member's ID is ffff224ed586e107, so lists have it after every added member, whose IDs are random.
    private const string AdvertisedPeerUrl = "http://127.0.0.1:62767";

    private static readonly ConcurrentDictionary<(string Name, bool IsTls), Lazy<Task<List<string>>>> OfGo = new();

    private readonly CtlTool _tool;
    private readonly string _endpoint;
    private readonly string _directory;
    private readonly string[] _clientFlags;
    private readonly bool _isServerOf35;
    private readonly Dictionary<string, string> _kept = new(StringComparer.Ordinal);

    private CtlRun(CtlTool tool, string endpoint, string directory, string[] clientFlags, bool isServerOf35)
    {
        _isServerOf35 = isServerOf35;
        _clientFlags = clientFlags;
        _tool = tool;
        _endpoint = endpoint;
        _directory = directory;
    }

    public static Task<List<string>> RunAsync(
        CtlScript script, CtlTool tool, ServerKind kind, bool isTls = false) =>
        RunAsync(script, tool, kind, StartNothingAsync, isTls);

    /// <summary>Runs a script with something between the tool and the member.</summary>
    /// <param name="script">The script to run.</param>
    /// <param name="tool">The etcdctl to use.</param>
    /// <param name="kind">The program of the member.</param>
    /// <param name="start">Starts the part in between for the member's URL.</param>
    /// <param name="isTls">Whether both sides use certificates.</param>
    public static async Task<List<string>> RunAsync(
        CtlScript script, CtlTool tool, ServerKind kind, Func<string, Task<EtcdServer?>> start, bool isTls = false)
    {
        using var directory = new TemporaryDirectory();
        var certificates = isTls ? new TestCertificates(directory.File("pki")).WithKubeadmSet() : null;
        var scheme = isTls ? "https" : "http";
        var port = FreePorts.Take();
        await using var server = await EtcdServer.StartWithAsync(
            kind,
            $"{scheme}://127.0.0.1:{port}",
            [.. certificates?.ServerFlags ?? [],
            "--name=m1",
            "--bcrypt-cost=4",
            $"--data-dir={directory.Path}/data",
            $"--listen-client-urls={scheme}://127.0.0.1:{port}",
            $"--advertise-client-urls={scheme}://127.0.0.1:{port}",
            $"--listen-peer-urls=http://127.0.0.1:{FreePorts.Take()}",
            $"--initial-advertise-peer-urls={AdvertisedPeerUrl}",
            $"--initial-cluster=m1={AdvertisedPeerUrl}"]);
        await using var between = await start(server.ClientUrl);
        var run = new CtlRun(
            tool, new Uri((between ?? server).ClientUrl).Authority, directory.Path,
            certificates?.ClientFlags("apiserver-etcd-client") ?? [], kind == ServerKind.Go);
        var results = new List<string>();
        foreach (var step in script.Steps)
        {
            results.Add(await run.StepAsync(step));
        }

        return results;
    }

    /// <summary>The results of real etcdctl with real etcd. Each script runs only once.</summary>
    public static Task<List<string>> OfGoAsync(string name, bool isTls = false) =>
        OfGo.GetOrAdd((name, isTls), static key => new(() => RunAsync(CtlScript.Read(key.Name), CtlTool.Go, ServerKind.Go, key.IsTls))).Value;

    public static void AssertSame(List<string> expected, List<string> results)
    {
        var differences = expected.Zip(results).Where(pair => pair.First != pair.Second)
            .Select(pair => $"{pair.First}-- but here:\n{pair.Second}").ToList();
        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    private static Task<EtcdServer?> StartNothingAsync(string url) => Task.FromResult<EtcdServer?>(null);

    private async Task<string> StepAsync(CtlStep step)
    {
        string[] arguments = [.. step.Arguments.Select(Fill)];
        var result = await _tool.RunAsync(
            [$"--endpoints={_endpoint}", .. _clientFlags, .. arguments], Fill(step.Input), [.. Patience(step), .. step.Environment]);
        if (step.Keep.Length > 0)
        {
            _kept[step.Keep] = Id().Match(result.Output).Value;
        }

        var text = new StringBuilder();
        text.Append("$ ").Append(step.Line).Append('\n');
        text.Append(Plain(AddedCommands.RemoveFromAny(result.Output), step));
        text.Append("exit code ").Append(result.ExitCode).Append('\n');
        var errors = AddedCommands.RemoveFromAny(Utl.UtlPair.WithoutRaisedTerm(result.Error)).Split('\n');
        foreach (var line in errors.Where(line => !line.StartsWith("stty:", StringComparison.Ordinal)))
        {
            text.Append("stderr: ").Append(line.StartsWith('{') ? LogLine(line) : Plain(Columns(line), step)).Append('\n');
        }

        return text.ToString();
    }

    // By default, both tools give up after 5 seconds, and after 2 for a login. A busy machine may need longer.
    private static IEnumerable<(string Name, string Value)> Patience(CtlStep step) =>
        Etcdctl.PatientEnvironment.Select(one => (Name: one.Key, one.Value))
            .Where(one => !step.Line.Contains("-timeout", StringComparison.Ordinal)
                && !step.Environment.Any(given => given.Name == one.Name));

    private string Fill(string word)
    {
        word = word.Replace("$ENDPOINT", _endpoint, StringComparison.Ordinal)
            .Replace("$DIR", _directory, StringComparison.Ordinal);
        return _kept.Aggregate(word, (text, one) => text.Replace("$" + one.Key, one.Value, StringComparison.Ordinal));
    }

    private string Plain(string output, CtlStep step)
    {
        output = output.Replace(_endpoint, "ENDPOINT", StringComparison.Ordinal)
            .Replace(_directory, "DIR", StringComparison.Ordinal);
        foreach (var (name, id) in _kept)
        {
            output = output.Replace(id, name, StringComparison.Ordinal);
            if (ulong.TryParse(id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number))
            {
                output = output.Replace(number.ToString(), name, StringComparison.Ordinal);
            }
        }

        if (step.Arguments.Contains("health"))
        {
            output = Took().Replace(output, "TOOK");
        }

        if (step.Arguments.Contains("health") || step.Arguments.Contains("member"))
        {
            // The width of a table depends on the time in it, and random IDs may be shorter.
            output = Fillers().Replace(output, " ");
        }

        if (step.Arguments.Contains("snapshot"))
        {
            // The file contains random IDs and ports, and its size depends on the server.
            output = Fillers().Replace(SnapshotFigure().Replace(output, "FIGURE"), " ");
        }

        if (step.Arguments.Contains("endpoint") && !_isServerOf35)
        {
            // Real etcdctl 3.5 does not know these fields.
            output = LaterField().Replace(output, "");
        }

        if (step.Arguments.Contains("status"))
        {
            output = Size().Replace(Version().Replace(output, "VERSION"), "SIZE");
        }

        return TimeLeft().Replace(output, "LEFT");
    }

    // Removes the address, the time, and the fields that only one of the tools has.
    private string LogLine(string line)
    {
        using var document = JsonDocument.Parse(line);
        var members = document.RootElement.EnumerateObject()
            .Where(member => member.Name is not ("ts" or "target" or "peer" or "method" or "stacktrace" or "caller"))
            .Select(member => $"{member.Name}={(member.Name is "took" or "size" ? "FIGURE" : member.Value)}");
        return string.Join(' ', members).Replace(_endpoint, "ENDPOINT", StringComparison.Ordinal)
            .Replace(_directory, "DIR", StringComparison.Ordinal);
    }

    // Formats lines in zap's console format, without the time and location, and without values that differ between
    // files.
    private static string Columns(string line) => FileFigure().Replace(ColumnsStart().Replace(line, "$1\t"), "FIGURE");

    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:Z|[+-]\d\d:?\d\d)\t(\w+)\t\S+\t")]
    private static partial Regex ColumnsStart();

    [GeneratedRegex("""(?<="current-db-size[^"]*": |"took": )(?:-?\d+|"[^"]*")""")]
    private static partial Regex FileFigure();

    [GeneratedRegex(
        """^[0-9a-f]{1,8}(?=, )|(?<="hash":|"totalSize":|"Hash" : |"Size" : )\d+|(?<=^[|│] *)[0-9a-f]{1,8}(?= +[|│] +\d)""",
        RegexOptions.Multiline)]
    private static partial Regex SnapshotFigure();

    [GeneratedRegex("(?<=Member +)[0-9a-f]+|[0-9a-f]{16}")]
    private static partial Regex Id();

    [GeneratedRegex(@"\b[0-9.]+(ns|µs|ms|s)\b")]
    private static partial Regex Took();

    [GeneratedRegex(@"(?<=""ttl"":)\d+|(?<=remaining\()\d+|(?<=""TTL"" : )\d+")]
    private static partial Regex TimeLeft();

    [GeneratedRegex(""","(?:storageVersion|dbSizeQuota|downgradeInfo|hash_revision)":(?:"[^"]*"|\d+|\{\})""")]
    private static partial Regex LaterField();

    [GeneratedRegex(" {2,}|─+")]
    private static partial Regex Fillers();

    [GeneratedRegex(@" *3\.[5-7]\.\d+")]
    private static partial Regex Version();

    [GeneratedRegex(@"\d+ [kM]B|(?<=""dbSize"":)\d+|(?<=""dbSizeInUse"":)\d+|(?<=""DBSize"" : )\d+")]
    private static partial Regex Size();
}
