using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.States;

/// <summary>Every cell of the table in docs/reference/states.md, on a real process.</summary>
public sealed class StateTableTests
{
    public static TheoryData<string> States => [.. StateTable.StatesOf(ServerKind.Netcd)];

    public static TheoryData<string> StatesOfEtcd => [.. StateTable.StatesOf(ServerKind.Go)];

    [Theory]
    [MemberData(nameof(States))]
    public async Task A_member_shows_its_state_as_the_manual_says(string state)
    {
        await using var stage = await StateStage.StartAsync(state, ServerKind.Netcd);

        var cells = await CheckAsync(stage, state, StateTable.LineOf(state));

        if (cells["/livez"] == "200")
        {
            Assert.Equal(state, await ReportedStateAsync(stage.MetricsUrl));
        }

        if (cells["/metrics"] == "200" && cells["TCP"] == "open")
        {
            Assert.Equal(state, await ReportedStateAsync(stage.Member.ClientUrl));
        }

        var file = $"{stage.Member.DataDirectory}/member/last-error";
        var error = File.Exists(file) ? (await File.ReadAllLinesAsync(file)).SingleOrDefault(static line => line.StartsWith("error ", StringComparison.Ordinal)) : null;
        Assert.Equal(state is "failed" or "no data", error is not null);
        Assert.Contains(state switch { "failed" => "file", "no data" => "is out of range", _ => "" }, error ?? "", StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [MemberData(nameof(StatesOfEtcd))]
    public async Task Etcd_shows_its_state_as_the_manual_says(string state)
    {
        await using var stage = await StateStage.StartAsync(state, ServerKind.Go);

        // etcd's log or its database may be the first to fail, and each has its own message.
        await CheckAsync(stage, state, state == "failed" ? "file too large" : StateTable.LineOf(state));
    }

    private static async Task<SortedDictionary<string, string>> CheckAsync(StateStage stage, string state, string line)
    {
        var cells = StateTable.CellsOf(state, stage.Member.Kind);
        await (cells["exit"] == "runs" ? stage.Member.Server.WaitForLogAsync(line, TimeSpan.FromMinutes(1)) : stage.Member.Server.WaitForExitAsync());
        var onlooker = new Onlooker(stage, line);
        var onClientPort = Onlooker.GetAsync($"{stage.Member.ClientUrl}/livez", expectsWait: cells["gateway"] == "waits");

        var seen = await Task.WhenAll(cells.Select(async cell => $"{cell.Key}: {await onlooker.LookAsync(cell.Key, cell.Value == "waits")}"));

        Assert.Equal(string.Join('\n', cells.Select(static cell => $"{cell.Key}: {cell.Value}")), string.Join('\n', seen));
        Assert.Equal(cells["gateway"] is "waits" or "closed" ? cells["gateway"] : cells["/livez"], await onClientPort);
        return cells;
    }

    private static Task<string> ReportedStateAsync(string url) =>
        Onlooker.GetAsync($"{url}/state", read: static (_, text) => JsonNode.Parse(text)!["state"]!.GetValue<string>());
}
