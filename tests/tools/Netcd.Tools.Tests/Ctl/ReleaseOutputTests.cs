using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Netcd.CommandLine;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tests.Support;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Ctl.Tests;

/// <summary>The commands and the output of each release, compared with recordings of etcdctl 3.6.14 and 3.7.1.</summary>
public sealed partial class ReleaseOutputTests(ReleaseOutputTests.Recordings files)
    : IClassFixture<ReleaseOutputTests.Recordings>
{
    [Theory]
    [InlineData("3.6.14")]
    [InlineData("3.7.1")]
    public void Every_recorded_output_is_reproduced(string release)
    {
        var names = new DirectoryInfo(files.Path($"outputs/{release}")).GetFiles().Select(file => file.Name)
            .Where(name => name.Split('-')[0] is "endpoint" or "member" && Path.GetExtension(name) != ".stderr").ToList();
        Assert.Equal(29, names.Count);
        foreach (var name in names)
        {
            var (code, output, error) = files.Recorded(release, name);
            Assert.Equal((name, (code, Encoding.Latin1.GetString(output), error)), (name, Print(release, release, name)));
        }
    }

    [Theory]
    [InlineData("endpoint-status.json")]
    [InlineData("endpoint-hashkv.json")]
    public void Default_json_has_every_field_that_the_server_sends(string name) =>
        Assert.Equal(Print("3.7", "3.7.1", name), Print("", "3.7.1", name));

    [Theory]
    [InlineData("", "endpoint-status.simple", "127.0.0.1:21411, 323cd24dad1ce6ce, 3.7.1, 78 kB, true, false, 8, 488, 488, \n")]
    [InlineData("", "endpoint-hashkv.simple", "127.0.0.1:21411, 417643366\n")]
    [InlineData("", "endpoint-hashkv.fields", "\"Hash\" : 417643366\n\n")]
    [InlineData("3.5", "endpoint-status.json", "\"dbSizeInUse\":57344}}]\n")]
    [InlineData("3.5", "endpoint-hashkv.json", "\"compact_revision\":436}}]\n")]
    public void Without_a_later_release_the_output_ends_as_in_3_5(string release, string name, string end) =>
        Assert.EndsWith(end, Print(release, "3.7.1", name).Output, StringComparison.Ordinal);

    [Theory]
    [InlineData("", """[],"CompactRevision":3,"Canceled":true,"Created":false}""")]
    [InlineData("3.7", """null,"CompactRevision":3,"Canceled":true,"Created":false,"CancelReason":""}""")]
    public void A_canceled_watch_is_printed_as_in_the_release(string release, string end)
    {
        using var output = new MemoryStream();
        using var console = CtlProcess.Console(release, output, Stream.Null);
        Printer.Create("json", isHex: false, console).Watch(
            new WatchResponse { Header = new ResponseHeader { ClusterId = 1 }, CompactRevision = 3, Canceled = true });
        console.Flush();
        Assert.Equal($$"""{"Header":{"cluster_id":1},"Events":{{end}}""" + "\n", Encoding.UTF8.GetString(output.ToArray()));
    }

    [Theory]
    [InlineData("")]
    [InlineData("3.7")]
    public async Task Every_command_and_flag_of_3_7_is_accepted(string release)
    {
        var commands = files.Commands("etcdctl").ToList();
        Assert.Equal(61, commands.Count);
        commands.AddRange([(["snapshot", "restore"], ["data-dir"]), (["snapshot", "status"], []), (["defrag"], ["data-dir"])]);
        foreach (var (command, flags) in commands)
        {
            var (code, page, error) = await CtlProcess.RunAsync(
                release, [.. command, .. flags.Select(flag => $"--{flag}={(IsDuration(flag) ? "1s" : "1")}"), "--help"]);
            Assert.Equal((0, ""), (code, error));
            Assert.StartsWith($"NAME:\n\t{string.Join(' ', command.DefaultIfEmpty("etcdctl"))} - ", page, StringComparison.Ordinal);
            Assert.All(release == "" ? [] : flags, flag => Assert.Contains($"--{flag}", page, StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task Options_lists_every_global_flag()
    {
        var page = (await CtlProcess.RunAsync("", "options")).Output;
        Assert.StartsWith("The following options can be passed to any command:\n\n      --", page, StringComparison.Ordinal);
        Assert.Equal(files.Commands("etcdctl").First().Flags, ListedFlag().Matches(page).Select(flag => flag.Value));
    }

    [Theory]
    [InlineData("", "3.5.30", "3.5")]
    [InlineData("3.5", "3.5.30", "3.5")]
    [InlineData("3.6.8", "3.6.14", "3.6")]
    [InlineData("v3.7", "3.7.1", "3.7")]
    public async Task Version_prints_the_release_and_then_netcds_version(string release, string version, string api) =>
        Assert.Matches(
            $@"\Aetcdctl version: {version}\nAPI version: {api}\nnetcd version: \d+\.\d+\.\d+\S*\n\z",
            (await CtlProcess.RunAsync(release, "version")).Output);

    [Theory]
    [InlineData("3.8")]
    [InlineData("3.70")]
    [InlineData("3.7.")]
    [InlineData("3.7.x")]
    [InlineData("v")]
    public async Task An_unknown_release_is_refused(string release) => Assert.Equal(
        (4, "", $"Error: unsupported NETCD_TOOLS_VERSION \"{release}\": expected 3.5, 3.6 or 3.7\n"),
        await CtlProcess.RunAsync(release, "version"));

    private static bool IsDuration(string flag) => flag.Contains("-time", StringComparison.Ordinal);

    // Prints the answers behind a recording. The bytes of the output are returned as Latin-1.
    private (int Code, string Output, string Error) Print(string release, string recorded, string name)
    {
        var (command, format) = (Path.GetFileNameWithoutExtension(name), Path.GetExtension(name)[1..]);
        using var output = new MemoryStream();
        using var console = CtlProcess.Console(release, output, Stream.Null);
        var printer = Printer.Create(format, command.EndsWith("-hex", StringComparison.Ordinal), console);
        var source = command == "member-list-hex" ? "member-list" : command;
        var json = JsonNode.Parse(files.Recorded(recorded, source + ".json").Output)!;
        try
        {
            switch (source)
            {
                case "member-list":
                    printer.MemberList(Parse<MemberListResponse>(json));
                    break;
                case "endpoint-health":
                    var took = Took().Match(Encoding.UTF8.GetString(files.Recorded(recorded, name).Output)).Value;
                    printer.EndpointHealth([new HealthRow($"{json[0]!["endpoint"]}", true, took, "")]);
                    break;
                case "endpoint-hashkv":
                    printer.EndpointHashKv([new HashRow($"{json[0]!["Endpoint"]}", Parse<HashKVResponse>(json[0]!["HashKV"]!))]);
                    break;
                default:
                    printer.EndpointStatus([.. json.AsArray().Select(row => Status(row!, format))]);
                    break;
            }
        }
        catch (ExitException exit)
        {
            return (exit.Code, "", $"Error: {exit.Message}\n");
        }

        console.Flush();
        return (0, Encoding.Latin1.GetString(output.ToArray()), "");
    }

    // The raft indexes grew by one from each recorded format to the next.
    private static StatusRow Status(JsonNode row, string format)
    {
        var status = Parse<StatusResponse>(row["Status"]!);
        var later = Array.IndexOf(["simple", "table", "json", "fields"], format) - 2;
        status.RaftIndex = status.RaftAppliedIndex = (ulong)((long)status.RaftIndex + later);
        return new StatusRow($"{row["Endpoint"]}", status);
    }

    // The parser reads numbers as doubles, so ids must be in quotes.
    private static T Parse<T>(JsonNode json)
        where T : IMessage, new() => JsonParser.Default.Parse<T>(LongNumber().Replace(json.ToJsonString(), "\"$0\""));

    [GeneratedRegex(@"\d{15,}")]
    private static partial Regex LongNumber();

    [GeneratedRegex(@"[\d.]+ms")]
    private static partial Regex Took();

    [GeneratedRegex(@"(?<=^(?:      |  -\w, )--)\S+", RegexOptions.Multiline)]
    private static partial Regex ListedFlag();

    public sealed class Recordings() : Etcd37Folders("outputs/", "flags/");
}
