using Netcd.Base.GoSyntax;
using Netcd.Daemon.Flags;

namespace Netcd.Daemon.Tests.Flags;

public sealed class ConfigFileTests
{
    [Fact]
    public void Keys_maps_lists_and_nanoseconds_are_read()
    {
        var values = ConfigFile.Parse(
            """
            name: infra0
            data-dir: /tmp/one
            data-dir: /tmp/two
            listen-client-urls: http://127.0.0.1:1,http://127.0.0.1:2
            grpc-keepalive-interval: 7200000000000
            unknown-key: {a: 1}
            quota-backend-bytes: 8589934592
            client-transport-security:
              cert-file: /c.crt
              client-cert-auth: true
              allowed-hostname: [a, b]
            log-outputs: [stderr]
            """);
        Assert.Equal("infra0", values.Text("name"));
        Assert.Equal("/tmp/two", values.Text("data-dir"));
        Assert.Equal(2, values.Urls("listen-client-urls").Count);
        Assert.Equal(TimeSpan.FromHours(2), values.Duration("grpc-keepalive-interval"));
        Assert.Equal(8589934592, values.Int64("quota-backend-bytes"));
        Assert.Equal("/c.crt", values.Text("cert-file"));
        Assert.True(values.Bool("client-cert-auth"));
        Assert.Equal(["a", "b"], values.Words("client-cert-allowed-hostname"));
    }

    [Theory]
    [InlineData("auto-compaction-mode")]
    [InlineData("log-format")]
    [InlineData("proxy")]
    public void An_empty_text_means_the_default(string key)
    {
        var values = ConfigFile.Parse($"{key}: \"\"");
        ConfigValidator.Check(values, fromFile: true);
        Assert.Equal("periodic", new DaemonOptions(values).AutoCompactionMode);
        Assert.False(new LogOptions(values).IsForConsole);
    }

    [Theory]
    [InlineData("listen-client-urls: ftp://x:1",       "listen-client-urls: URL scheme must be http, https, unix, or unixs: ftp://x:1")]
    [InlineData("advertise-client-urls: 10.0.0.1:2379", "advertise-client-urls: parse \"10.0.0.1:2379\": first path segment in URL cannot contain colon")]
    [InlineData("initial-cluster-state: x",            "initial-cluster-state: expected new or existing, found \"x\"")]
    [InlineData("max-cluster-version: \"3.8\"",        "max-cluster-version: expected 3.4 or 3.5 or 3.6 or 3.7, found \"3.8\"")]
    public void Invalid_values_are_reported_with_line_and_key(string text, string expected) =>
        Assert.Equal(
            "line 2: " + expected,
            Assert.ThrowsAny<FlagValueException>(() => ConfigFile.Parse("# etcd\n" + text)).Message);

    [Theory]
    [InlineData("heartbeat-interval: 0x64",                           "heartbeat-interval", "100")]
    [InlineData("heartbeat-interval: 0144",                           "heartbeat-interval", "100")]
    [InlineData("heartbeat-interval: 1_00",                           "heartbeat-interval", "100")]
    [InlineData("heartbeat-interval: 1e2",                            "heartbeat-interval", "100")]
    [InlineData("Heartbeat-Interval: 100",                            "heartbeat-interval", "100")]
    [InlineData("x: &a 100\nheartbeat-interval: *a",                  "heartbeat-interval", "100")]
    [InlineData("x: &a {name: b}\n<<: *a\nname: c",                   "name",               "c")]
    [InlineData("x: &a {name: b}\n<<: [*a]",                          "name",               "b")]
    [InlineData("grpc-keepalive-interval: 1e9",                       "grpc-keepalive-interval", "1s")]
    [InlineData("quota-backend-bytes: 1.5e9",                         "quota-backend-bytes", "1500000000")]
    [InlineData("enable-pprof: yes",                                  "enable-pprof",       "true")]
    [InlineData("enable-pprof: On",                                   "enable-pprof",       "true")]
    [InlineData("enable-pprof: TRUE",                                 "enable-pprof",       "true")]
    [InlineData("enable-pprof: ~",                                    "enable-pprof",       "false")]
    [InlineData("name: 'null'",                                       "name",               "null")]
    [InlineData("name: !!str 5",                                      "name",               "5")]
    [InlineData("name: b\n---\nname: c",                              "name",               "b")]
    [InlineData("\ufeffname: b",                                      "name",               "b")]
    [InlineData("v2-deprecation: bogus",                              "v2-deprecation",     "write-only")]
    [InlineData("{\"client-transport-security\":{\"cert-file\":\"x\"}}", "cert-file",       "x")]
    [InlineData("client-transport-security:",                         "cert-file",          "")]
    [InlineData("initial-cluster-state: \"\"\nname: b",                "initial-cluster-state", "new")]
    [InlineData("log-outputs: []",                                    "log-outputs",        "default")]
    [InlineData("log-outputs: [\"\"]",                                "log-outputs",        "default")]
    [InlineData("discovery-fallback: ''",                             "discovery-fallback", "exit")]
    [InlineData("experimental-snapshot-catch-up-entries: 7",          "experimental-snapshot-catchup-entries", "7")]
    [InlineData("null",                                               "name",               "default")]
    [InlineData("# nothing",                                          "name",               "default")]
    public void Values_are_parsed_like_in_Go(string text, string flag, string expected) =>
        Assert.Equal(expected, ConfigFile.Parse(text).Text(flag));

    [Theory]
    [InlineData("heartbeat-interval: \"100\"",          "heartbeat-interval: expected a whole number, 0 or more, found \"100\"; remove the quotes")]
    [InlineData("heartbeat-interval: -1",               "heartbeat-interval: expected a whole number, 0 or more, found -1")]
    [InlineData("heartbeat-interval: 1.5",              "heartbeat-interval: expected a whole number, 0 or more, found 1.5")]
    [InlineData("heartbeat-interval: 99999999999999999999", "heartbeat-interval: expected a whole number, 0 or more, found 100000000000000000000")]
    [InlineData("grpc-keepalive-interval: 5s",          "grpc-keepalive-interval: expected a number of nanoseconds, found \"5s\"; write 5000000000")]
    [InlineData("enable-pprof: \"true\"",               "enable-pprof: expected true or false, found \"true\"; remove the quotes")]
    [InlineData("enable-pprof: 1",                      "enable-pprof: expected true or false, found 1")]
    [InlineData("name: 5",                              "name: expected text, found a number; put it in quotes")]
    [InlineData("name: true",                           "name: expected text, found true or false; put it in quotes")]
    [InlineData("name: [a]",                            "name: expected text, found a list; write one text with commas between the values")]
    [InlineData("name: {a: b}",                         "name: expected text, found a map")]
    [InlineData("listen-client-urls: [http://a:1]",     "listen-client-urls: expected text, found a list; write one text with commas between the values")]
    [InlineData("log-outputs: stderr",                  "log-outputs: expected a list, found text; write [stderr]")]
    [InlineData("log-outputs: [5]",                     "log-outputs: expected text in the list, found a number")]
    [InlineData("client-transport-security: foo",       "client-transport-security: expected a map of keys and values, found text")]
    [InlineData("client-transport-security:\n  client-cert-auth: x", "client-transport-security.client-cert-auth: expected true or false, found \"x\"", 3)]
    [InlineData("quota-backend-bytes: 2G",              "quota-backend-bytes: expected a whole number, found \"2G\"")]
    [InlineData("auto-compaction-retention: 5",         "auto-compaction-retention: expected text, found a number; put it in quotes")]
    [InlineData("hello",                                "expected a map of keys and values, found text")]
    [InlineData("- a",                                  "expected a map of keys and values, found a list")]
    public void Values_of_a_wrong_type_are_reported_with_the_expected_type(
        string text, string expected, int line = 2) =>
        Assert.Equal(
            $"line {line}: {expected}",
            Assert.Throws<FlagValueException>(() => ConfigFile.Parse("# etcd\n" + text)).Message);

    [Theory]
    [InlineData("name: b\na: b: c",   "line 2: mapping values are not allowed in this context")]
    [InlineData("name: b\n\tname: x", "line 2: found a tab character that violates indentation; use spaces")]
    [InlineData("x:\n\ta: false\nb: c", "line 2: found a tab character that violates indentation; use spaces")]
    [InlineData("name:\u00a0b\na: c", "line 2: mapping values are not allowed in this context; line 1 has a no-break space")]
    [InlineData("name: b\ncors: *",    "line 2: a text that begins with * or & belongs in quotes")]
    [InlineData("[a]: x",             "line 1: invalid map key")]
    [InlineData("name: b\na: *x",     "line 2: unknown anchor 'x' referenced")]
    [InlineData("a: [\n  b: c\nd: [e]\n", "line 2: the text after this is not valid")]
    public void Invalid_YAML_is_reported_with_its_line(string text, string expected) =>
        Assert.Equal(expected, Assert.Throws<FlagValueException>(() => ConfigFile.Parse(text)).Message);

    [Theory]
    [InlineData("/proc/self/mem", "read /proc/self/mem: ")]
    [InlineData("/tmp",           "read /tmp: is a directory")]
    public void Unreadable_files_are_reported_with_their_path(string path, string expected) =>
        Assert.StartsWith(
            expected,
            Assert.Throws<FlagValueException>(() => ConfigFile.Read(path)).Message,
            StringComparison.Ordinal);

    [Fact]
    public void An_unknown_key_is_reported_with_the_most_similar_one()
    {
        var notes = new List<StartNote>();
        ConfigFile.Parse(
            "name: b\nSnapshot-Count: 5\nsnapshotcount: 5\nmy-own: x\nclient-transport-security: {certfile: /c}", notes);
        Assert.Equal(
            ["snapshotcount -> snapshot-count", "my-own", "client-transport-security.certfile -> client-transport-security.cert-file"],
            notes.Select(note => string.Join(" -> ", note.Fields.Select(field => field.Value))));
    }

    [Theory]
    [InlineData("grpc-keepalive-interval: 7200",          "grpc-keepalive-interval 7200 1")]
    [InlineData("grpc-keepalive-interval: 7200000000000", null)]
    [InlineData("grpc-keepalive-interval: 0",             null)]
    [InlineData("election-timeout: 1000",                 null)]
    public void A_duration_that_is_probably_not_in_nanoseconds_causes_a_warning(string text, string? expected)
    {
        var notes = new List<StartNote>();
        ConfigFile.Parse(text, notes);
        Assert.Equal(
            expected is null ? [] : [expected],
            notes.Select(note => string.Join(' ', note.Fields.Select(field => field.Value))));
    }

    [Fact]
    public void A_file_may_be_encoded_in_UTF16()
    {
        var path = Path.GetTempFileName();
        try
        {
            File.WriteAllText(path, "name: bärbel\n", System.Text.Encoding.Unicode);
            Assert.Equal("bärbel", ConfigFile.Read(path).Text("name"));
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Theory]
    [InlineData(new byte[] { (byte)'a', (byte)'\n', 0xfc }, "line 2: the text is not UTF-8; save the file as UTF-8")]
    [InlineData(new byte[] { (byte)'x' }, "line 1: expected a map of keys and values, found text")]
    public void Errors_are_reported_with_the_name_of_the_file(byte[] content, string expected)
    {
        var path = Path.GetTempFileName();
        try
        {
            File.WriteAllBytes(path, content);
            Assert.Equal(
                $"{path}: {expected}", Assert.Throws<FlagValueException>(() => ConfigFile.Read(path)).Message);
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Fact]
    public void A_missing_file_is_reported_with_its_path() =>
        Assert.Equal(
            "open /nonexistent.yml: no such file or directory",
            Assert.Throws<FlagValueException>(() => ConfigFile.Read("/nonexistent.yml")).Message);

    [Fact]
    public void Deep_nesting_is_rejected_with_an_error() =>
        Assert.Throws<FlagValueException>(() => ConfigFile.Parse("a: " + new string('[', 2_000)));
}
