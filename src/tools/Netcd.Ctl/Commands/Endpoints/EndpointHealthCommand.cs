using System.Diagnostics;
using Netcd.Base.GoSyntax;
using Netcd.Client;
using Netcd.Client.Endpoints;
using Netcd.CommandLine;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Session;
using Netcd.Proto.EtcdServer;

namespace Netcd.Ctl.Commands.Endpoints;

/// <summary>Source: etcdctl/ctlv3/command/ep_command.go.</summary>
internal static class EndpointHealthCommand
{
    public static Command Create() => new(
        "health", "Checks the healthiness of endpoints specified in `--endpoints` flag")
    {
        Run = RunAsync,
    };

    private static Task RunAsync(Invocation invocation) => CommandSession.RunAsync(invocation, async session =>
    {
        var endpoints = await ClusterEndpoints.ReadAsync(invocation, session);
        var checks = endpoints.Select(endpoint => CheckAsync(session, endpoint)).ToList();
        var rows = new List<HealthRow>();
        await foreach (var check in Task.WhenEach(checks))
        {
            rows.Add(await check);
        }

        session.Printer.EndpointHealth(rows);
        if (rows.Any(row => row.Error.Length > 0))
        {
            throw new ExitException(ExitCodes.Error, "unhealthy cluster");
        }
    });

    // An endpoint is healthy if it answers a linearizable read, which needs a quorum. A denied permission is such an
    // answer too. The measured time is only that of the read.
    private static async Task<HealthRow> CheckAsync(CommandSession session, string endpoint)
    {
        EtcdClient client;
        try
        {
            client = (await session.ConnectAsync(endpoint, "client")).WithTimeout(session.CommandTimeout);
        }
        catch (ExitException problem)
        {
            return new HealthRow(ShownEndpoint.Of(endpoint), false, "", problem.Message);
        }

        var start = Stopwatch.GetTimestamp();
        var error = "";
        try
        {
            await client.Kv.GetAsync("health");
        }
        catch (EtcdException problem) when (problem.Is(EtcdErrors.PermissionDenied))
        {
            // A quorum has answered, so the endpoint is healthy.
        }
        catch (EtcdException problem)
        {
            error = problem.Message;
        }

        var took = GoDuration.FormatNanoseconds(
            (Stopwatch.GetTimestamp() - start) * 1_000_000_000m / Stopwatch.Frequency);
        error = error.Length == 0 ? await AlarmsAsync(client) : error;
        return new HealthRow(ShownEndpoint.Of(endpoint), error.Length == 0, took, error);
    }

    private static async Task<string> AlarmsAsync(EtcdClient client)
    {
        try
        {
            var answer = await client.Maintenance.AlarmListAsync();
            return answer.Alarms.Count == 0
                ? ""
                : "Active Alarm(s): " + string.Concat(answer.Alarms.Select(alarm => Name(alarm.Alarm) + " "));
        }
        catch (EtcdException)
        {
            return "Unable to fetch the alarm list";
        }
    }

    private static string Name(AlarmType alarm) => alarm switch
    {
        AlarmType.Nospace => "NOSPACE",
        AlarmType.Corrupt => "CORRUPT",
        _ => "UNKNOWN",
    };
}
