using System.Text;
using System.Text.Json.Nodes;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.TestKit;

namespace Netcd.Doctor.Tests;

public sealed class ObservationFileTests
{
    [Theory]
    [InlineData("", "damaged")]
    [InlineData("[]", "not written by")]
    [InlineData("""{"status":"healthy"}""", "not written by")]
    [InlineData("""{"format":1.5}""", "not written by")]
    [InlineData("""{"format":2}""", "has format 2")]
    [InlineData("""{"format":1}""", "damaged")]
    [InlineData("""{"format":1,"time":"2030-01-01T00:00:00Z","endpoints":[]}""", "no endpoints")]
    [InlineData("""{"format":1,"time":"2030-01-01T00:00:00Z","endpoints":[null]}""", "holds null")]
    public void A_wrong_file_gets_a_reason(string text, string reason) => Assert.Contains(
        reason,
        Assert.Throws<FormatException>(() => ObservationFile.Read(Encoding.UTF8.GetBytes(text))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_file_of_a_release_loses_no_value_and_gives_the_same_findings()
    {
        var saved = File.ReadAllBytes(Fixtures.Path("doctor/observations-1-netcd.json"));

        var observations = ObservationFile.Read(saved);
        var diagnosis = ClusterDoctor.Judge(observations, CommandText.Plain);

        Assert.Empty(Values(JsonNode.Parse(saved)).Except(Values(JsonNode.Parse(ObservationFile.Write(observations)))));
        Assert.Equal(
            ["Critical damaged-member", "Warning key-limit", "Warning open-peer-port", "Note damaged-disk"],
            diagnosis.Findings.Concat(diagnosis.Notes).Select(finding => $"{finding.Severity} {finding.Rule}"));

        static IEnumerable<string> Values(JsonNode? node) => node switch
        {
            JsonObject fields => fields.SelectMany(field => Values(field.Value)),
            JsonArray items => items.SelectMany(Values),
            _ => node is null ? [] : [$"{node.GetPath()}={node.ToJsonString()}"],
        };
    }

    [Fact]
    public void A_file_from_a_node_gives_advice_for_the_member_whose_log_no_longer_tells_its_ID()
    {
        var observations = ObservationFile.Read(File.ReadAllBytes(Fixtures.Path("doctor/observations-1-node.json")));

        var finding = Assert.Single(ClusterDoctor.Judge(observations, CommandText.Plain).Findings);

        Assert.Equal("damaged-log", finding.Rule);
        Assert.Matches(" member replace cc4a03f30001902d --expect-cluster=[0-9a-f]+$", finding.Next[0].Command);
    }

    [Fact]
    public void A_file_that_an_editor_saved_in_another_encoding_opens()
    {
        var text = Encoding.UTF8.GetString(ObservedCluster.SavedFile).ReplaceLineEndings("\r\n");

        Assert.All(
            new[] { Encoding.UTF8, Encoding.Unicode },
            encoding => Assert.Equal(3, ObservationFile.Read([.. encoding.Preamble, .. encoding.GetBytes(text)]).Endpoints.Count));
    }

    [Theory]
    [InlineData("etcd")]
    [InlineData("node")]
    public void Any_changed_file_is_refused_or_judged(string fixture)
    {
        var saved = File.ReadAllBytes(Fixtures.Path($"doctor/observations-1-{fixture}.json"));
        string[] values = ["null", "0", "-1", "1e300", "9223372036854775807", "true", "false", "\"\"", "\"x\"", "[]", "{}"];
        string[] failures = [.. Enum.GetNames<FailureKind>().Select(kind => $$"""{"kind":"{{kind}}","text":"x"}""")];
        var judged = 0;
        for (var seed = 0; seed < 1500; seed++)
        {
            var random = new Random(seed);
            var root = JsonNode.Parse(saved)!;
            for (var change = random.Next(1, 4); change > 0; change--)
            {
                var parent = random.GetItems([.. ObjectsIn(root)], 1)[0];
                var (name, value) = random.Next(4) == 0 || parent.Count == 0
                    ? ("failure", failures[random.Next(failures.Length)])
                    : (parent.ElementAt(random.Next(parent.Count)).Key, values[random.Next(values.Length)]);
                parent[name] = JsonNode.Parse(parent[name] is JsonArray && random.Next(2) == 0 ? "[]" : value);
                if (random.Next(8) == 0)
                {
                    parent.Remove(name);
                }
            }

            Observations? read = null;
            var refusal = Record.Exception(() => read = ObservationFile.Read(Encoding.UTF8.GetBytes(root.ToJsonString())));
            var crash = read is null ? null : Record.Exception(() => ClusterDoctor.Judge(read, CommandText.Plain));
            Assert.True(refusal is null or FormatException && crash is null, $"seed {seed}: {refusal}{crash}");
            judged += read is null ? 0 : 1;
        }

        Assert.InRange(judged, 300, 1400);
    }

    [Fact]
    public void A_page_of_metrics_keeps_only_known_series_with_finite_values()
    {
        var page = MetricsSample.Parse(
            """
            # HELP etcd_server_has_leader 7
            etcd_server_has_leader 1 1700000000000
            etcd_server_id{a="} \\",server_id="8e9e"} 1
            etcd_server_quota_backend_bytes 2.147483648e+09
            process_open_fds NaN
            go_goroutines 12
            <html>
            """,
            at: 0);

        Assert.Equal([1, 1, 2147483648], page.Values.Values);
        Assert.Equal("8e9e", page.Info(MetricNames.ServerId, "server_id"));
    }

    private static IEnumerable<JsonObject> ObjectsIn(JsonNode? node) => node switch
    {
        JsonObject fields => fields.SelectMany(field => ObjectsIn(field.Value)).Append(fields),
        JsonArray items => items.SelectMany(ObjectsIn),
        _ => [],
    };
}
