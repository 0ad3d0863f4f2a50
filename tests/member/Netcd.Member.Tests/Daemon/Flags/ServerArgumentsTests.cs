using Netcd.Daemon.Flags;
using Netcd.TestKit;

namespace Netcd.Daemon.Tests.Flags;

public sealed class ServerArgumentsTests
{
    [Theory]
    [InlineData("3.7.1",  113)]
    [InlineData("3.6.14", 138)]
    public void Every_flag_of_etcd_is_known_also_if_a_later_release_removed_it(string release, int count)
    {
        var names = Etcd37Records.Lines($"flags/etcd-{release}.txt");
        Assert.Equal(count, names.Length);
        Assert.DoesNotContain(names, name => FlagTable.Find(name) is null);
    }

    [Theory]
    [InlineData("",                                              true,  false)]
    [InlineData("FastLeaseKeepAlive=false,PriorityRequest=true", false, true)]
    [InlineData("AllAlpha=true,AllBeta=false",                   false, true)]
    [InlineData("FastLeaseKeepAlive=true,AllBeta=false",         true,  false)]
    public void A_gate_follows_its_own_setting_then_that_of_its_stage(string text, bool isFast, bool hasPriority)
    {
        var gates = FeatureGates.Parse(text);
        Assert.Equal((isFast, hasPriority), (gates["FastLeaseKeepAlive"], gates["PriorityRequest"]));
    }

    // Expected texts were observed with etcd 3.5.30 and 3.6.14.
    [Theory]
    [InlineData("flag provided but not defined: -nosuchflag", "--nosuchflag")]
    [InlineData("flag needs an argument: -name", "--name")]
    [InlineData("invalid value \"x\" for flag -heartbeat-interval: parse error", "--heartbeat-interval=x")]
    [InlineData("invalid boolean value \"maybe\" for -enable-pprof: parse error", "--enable-pprof=maybe")]
    [InlineData("invalid value \"bogus\" for flag -initial-cluster-state: invalid value", "--initial-cluster-state=bogus")]
    [InlineData("invalid value \"not-yet\" for flag -v2-deprecation: invalid value \"not-yet\"", "--v2-deprecation=not-yet")]
    [InlineData(
        "invalid value \"5000000000\" for flag -max-concurrent-streams: strconv.ParseUint: parsing \"5000000000\": value out of range",
        "--max-concurrent-streams=5000000000")]
    [InlineData("invalid value \"Bogus=true\" for flag -feature-gates: unrecognized feature gate: Bogus", "--feature-gates=Bogus=true")]
    [InlineData(
        "invalid value \"ftp://127.0.0.1:1\" for flag -listen-client-urls: URL scheme must be http, https, unix, or unixs: ftp://127.0.0.1:1",
        "--listen-client-urls=ftp://127.0.0.1:1")]
    [InlineData(
        "invalid value \"http://127.0.0.1\" for flag -listen-client-urls: URL address does not have the form \"host:port\": http://127.0.0.1",
        "--listen-client-urls=http://127.0.0.1")]
    [InlineData(
        "invalid value \"http://127.0.0.1:1/path\" for flag -listen-client-urls: URL must not contain a path: http://127.0.0.1:1/path",
        "--listen-client-urls=http://127.0.0.1:1/path")]
    [InlineData(
        "invalid value \"127.0.0.1:1\" for flag -listen-client-urls: parse \"127.0.0.1:1\": first path segment in URL cannot contain colon",
        "--listen-client-urls=127.0.0.1:1")]
    public void An_invalid_command_line_is_rejected_with_etcds_text(string expected, params string[] arguments)
    {
        var problem = Assert.Throws<CommandLineException>(() => ServerArguments.Parse(arguments, new FlagValues()));
        Assert.Equal(expected, problem.Message);
    }

    [Theory]
    [InlineData("one dash and a space", "-name", "infra0")]
    [InlineData("two dashes and equals", "--name=infra0")]
    [InlineData("two dashes and a space", "--name", "infra0")]
    public void Flags_accept_one_and_two_dashes(string name, params string[] arguments)
    {
        Assert.NotEmpty(name);
        var values = new FlagValues();
        Assert.Empty(ServerArguments.Parse(arguments, values));
        Assert.Equal("infra0", values.Text("name"));
        Assert.True(values.IsGiven("name"));
    }

    [Fact]
    public void A_boolean_flag_accepts_no_separate_value()
    {
        var values = new FlagValues();
        Assert.Equal(["false"], ServerArguments.Parse(["--client-cert-auth", "false"], values));
        Assert.True(values.Bool("client-cert-auth"));
    }

    [Fact]
    public void Parsing_stops_at_the_first_argument_that_is_not_a_flag()
    {
        Assert.Equal(["extra", "--name=x"], ServerArguments.Parse(["extra", "--name=x"], new FlagValues()));
        Assert.Equal(["--name=x"], ServerArguments.Parse(["--", "--name=x"], new FlagValues()));
    }

    [Fact]
    public void The_default_of_every_flag_is_valid_for_its_kind()
    {
        var values = new FlagValues();
        foreach (var flag in FlagTable.All.Where(flag => flag.Kind != FlagKind.Ignored))
        {
            values.Set(flag, flag.Default);
        }

        Assert.Equal(FlagTable.All.Count, FlagTable.All.Select(flag => flag.Name).Distinct(StringComparer.Ordinal).Count());
    }
}
