using System.Globalization;
using Netcd.Base;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Output;
using Netcd.Ctl.Session;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Live.Clients;

namespace Netcd.Ctl.Commands.Doctor;

/// <summary><c>clients</c>: lists the connections of members, the busiest first.</summary>
internal static class ClientsCommand
{
    private const string SampleFlag = "sample";
    private const string SortFlag = "sort";
    private const string LimitFlag = "limit";

    private const string Description = """
        Counts what each connection does for a moment, and lists the busiest first. It needs netcd, and the role root.

        NAME is the user of the last token, or the name in the certificate. A request is a call, or a message on a
        stream. A write goes through the log. LAG is the number of revisions by which the slowest watcher is behind.
        Connections that close meanwhile are added up by host and name. The command's own are left out.
        """;

    private static readonly string[] Titles =
        ["member", "address", "name", "age", "requests/s", "writes/s", "in/s", "out/s", "watchers", "lag"];

    public static Command Create()
    {
        var command = new Command("clients [options]", "Lists the clients that cause the load")
        {
            IsAddition = true,
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = RunAsync,
        };
        command.Flags.Bool(ClusterEndpoints.Flag, false, "ask all members of the cluster");
        command.Flags.Duration(SampleFlag, TimeSpan.FromSeconds(2), "how long to count, up to 1m");
        command.Flags.String(SortFlag, "requests", $"what to sort by: {string.Join(", ", ClientQuery.Orders.Keys)}");
        command.Flags.Int(LimitFlag, 50, "the most clients to list for each member; 0 lists up to 10000");
        return command;
    }

    private static Task RunAsync(Invocation invocation) => CommandSession.RunAsync(invocation, async session =>
    {
        var (report, query, console) = (Report.Create(invocation), ReadQuery(invocation), invocation.Console);
        var timeout = TimeSpan.FromTicks(Math.Clamp(session.CommandTimeout.Ticks, 0, TimeSpan.TicksPerDay));
        var options = await session.CheckedOptionsAsync();
        IReadOnlyList<MemberClients> members;
        try
        {
            if (console.IsErrorTerminal)
            {
                console.ShowProgress($"Counting for {Phrases.Duration(query.Sample.TotalSeconds)}");
            }

            members = await ClientSurvey.RunAsync(
                options, invocation.Bool(ClusterEndpoints.Flag), query, timeout, invocation.Cancellation);
        }
        catch (EtcdException problem)
        {
            throw new ExitException(ExitCodes.Error, $"failed to list the members: {problem.Message}");
        }
        finally
        {
            console.HideProgress();
        }

        Print(report, query, [.. members.Where(static one => one.Failure is null)]);
        if (members.Where(static one => one.Failure is not null).ToList() is [_, ..] failed)
        {
            throw new ExitException(
                ExitCodes.Error,
                string.Join('\n', failed.Select(static one => VisibleText.Of($"{one.Endpoint}: {one.Failure}"))));
        }
    });

    private static ClientQuery ReadQuery(Invocation invocation)
    {
        var (sample, limit) = (invocation.Duration(SampleFlag), invocation.Number(LimitFlag));
        return sample < TimeSpan.FromMilliseconds(1) || sample > ClientQuery.SampleMax
                ? throw Arguments.Bad($"--{SampleFlag} must be from 1ms to 1m")
            : limit < 0 ? throw Arguments.Bad($"--{LimitFlag} must be 0 or more")
            : ClientQuery.Orders.TryGetValue(invocation.Text(SortFlag).ToLowerInvariant(), out var order)
                ? new ClientQuery(sample, (int)Math.Min(limit, int.MaxValue), order)
                : throw Arguments.Bad($"--{SortFlag} must be one of {string.Join(", ", ClientQuery.Orders.Keys)}");
    }

    private static void Print(Report report, ClientQuery query, List<MemberClients> members)
    {
        if (!report.IsText)
        {
            members.ForEach(member => report.Record(json => Write(json, member)));
            return;
        }

        var rows = members.SelectMany(static member => member.Clients.Select(client => (member, client)))
            .OrderByDescending(one => query.Rank(one.client)).Select(static one => Row(one.member, one.client));
        report.Text(members.Count > 0 ? PlainTable.Format(Titles, rows) : "");
        foreach (var member in members)
        {
            var name = VisibleText.Of(member.Name);
            report.Text(
                (member.More > 0 ? $"{name} has {Phrases.Count(member.More, "more client")}.\n" : "")
                + (member.Uncounted > 0
                    ? $"{name} got {Phrases.Count(member.Uncounted, "more connection")} than it could count.\n"
                    : ""));
        }
    }

    private static string[] Row(MemberClients member, SeenClient client) =>
    [
        member.Name,
        client.Address,
        client.Name() is { Length: > 0 } name ? name : "-",
        client.ClosedConnections > 0 ? $"{client.ClosedConnections} closed" : Age(client.AgeSeconds),
        Rate(client.Requests),
        Rate(client.Writes),
        Phrases.Bytes(client.ReceivedBytes),
        Phrases.Bytes(client.SentBytes),
        client.SlowWatchers > 0 ? $"{client.Watchers} ({client.SlowWatchers} slow)" : $"{client.Watchers}",
        $"{client.Lag}",
    ];

    private static string Age(double seconds) => seconds switch
    {
        < 120 => $"{(long)seconds}s",
        < 2 * 3600 => $"{(long)seconds / 60}m",
        < 2 * 86400 => $"{(long)seconds / 3600}h",
        _ => $"{(long)seconds / 86400}d",
    };

    private static string Rate(double rate) => rate.ToString(rate < 10 ? "0.##" : "0", CultureInfo.InvariantCulture);

    private static void Write(GoJsonWriter json, MemberClients member)
    {
        json.Name("endpoint").String(member.Endpoint).Name("member").String(member.Name)
            .Name("memberId").String($"{member.MemberId:x}").Name("sampleSeconds").Raw(Exact(member.Seconds));
        json.List("clients", member.Clients, client => json.BeginObject()
            .Name("address").String(client.Address).Name("certificate").String(client.Certificate)
            .Name("user").String(client.User).Name("agent").String(client.Agent)
            .Name("closedConnections").Number(client.ClosedConnections).Name("ageSeconds").Raw(Exact(client.AgeSeconds))
            .Name("requestsPerSecond").Raw(Exact(client.Requests)).Name("writesPerSecond").Raw(Exact(client.Writes))
            .Name("receivedBytesPerSecond").Raw(Exact(client.ReceivedBytes))
            .Name("sentBytesPerSecond").Raw(Exact(client.SentBytes))
            .Name("watchers").Number(client.Watchers).Name("slowWatchers").Number(client.SlowWatchers)
            .Name("lag").Number(client.Lag).EndObject());
        json.Name("moreClients").Number(member.More).Name("uncountedConnections").Number(member.Uncounted);
    }

    private static string Exact(double number) => number.ToString("0.###", CultureInfo.InvariantCulture);
}
