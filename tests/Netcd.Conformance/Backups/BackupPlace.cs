using System.Text.Json;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Backups;

/// <summary>A continuous backup, and the commands that use it.</summary>
/// <param name="Location">The directory or URL.</param>
/// <param name="Environment">The variables that give access to it.</param>
internal sealed record BackupPlace(string Location, Dictionary<string, string> Environment)
{
    public BackupPlace(string directory)
        : this(directory, new Dictionary<string, string>(StringComparer.Ordinal))
    {
    }

    public Task<ProcessResult> CtlAsync(params string[] arguments) =>
        ProcessRunner.RunAsync(Programs.NetcdCtl, [.. arguments, $"--from={Location}"], environment: Environment);

    public Task<ProcessResult> UtlAsync(params string[] arguments) =>
        ProcessRunner.RunAsync(Programs.NetcdUtl, [.. arguments, $"--from={Location}"], environment: Environment);

    /// <summary>Runs <c>backup run --once</c>.</summary>
    public Task<ProcessResult> OnceAsync(string endpoints, params string[] flags) => ProcessRunner.RunAsync(
        Programs.NetcdCtl, [.. Run(endpoints), "--once", .. flags], environment: Environment);

    public RunningBackup Start(string endpoints, params string[] flags) => new(this, [.. Run(endpoints), .. flags]);

    public async Task<List<ListedSpan>> SpansAsync()
    {
        using var list = JsonDocument.Parse((await CtlAsync("backup", "list", "-w", "json")).Success);
        return
        [
            .. list.RootElement.GetProperty("spans").EnumerateArray().Select(static span => new ListedSpan(
                span.GetProperty("timeline").GetInt32(), span.GetProperty("firstRevision").GetInt64(),
                span.GetProperty("lastRevision").GetInt64(), span.GetProperty("from").GetDateTimeOffset(),
                span.GetProperty("until").GetDateTimeOffset(), span.GetProperty("snapshots").GetArrayLength())),
        ];
    }

    private string[] Run(string endpoints) =>
        ["backup", "run", $"--to={Location}", $"--endpoints={endpoints}", "--command-timeout=20s"];

    internal sealed record ListedSpan(
        int Timeline, long First, long Last, DateTimeOffset From, DateTimeOffset Until, int Snapshots);
}
