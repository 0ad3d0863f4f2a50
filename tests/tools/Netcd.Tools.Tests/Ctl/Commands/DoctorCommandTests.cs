using Netcd.Ctl.Tests.Support;
using Netcd.Doctor.Observed;
using Netcd.TestKit;

namespace Netcd.Ctl.Tests.Commands;

public sealed class DoctorCommandTests : IDisposable
{
    private static readonly string Saved = Fixtures.Path("doctor/observations-1-etcd.json");

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_report_has_the_verdict_the_members_the_findings_and_what_was_not_checked()
    {
        var observations = ObservationFile.Read(await File.ReadAllBytesAsync(Saved));
        observations.PeerPorts.Single(port => port.Url.EndsWith("23380", StringComparison.Ordinal)).Clock = new(30, 30);
        observations.PeerPorts.Where(port => port.Clock?.SecondsMin != 30).ToList().ForEach(port => port.Clock = new(0, 0));
        await File.WriteAllBytesAsync(_directory.File("sick"), ObservationFile.Write(observations));

        var (code, output, error) = await CtlProcess.RunAsync("", "doctor", $"--from={_directory.File("sick")}");

        Assert.Equal((1, ""), (code, error));
        Assert.Equal(
            """
            WARNING: The members' clocks differ by at least 30 s.

              Observed at 2026-12-30 02:25:14 UTC.
              m1 (69b38ac7138de88d): leader at 127.0.0.1:21379, version 3.5.30, 20 kB, entry 19
              m2 (9e737febb6b99eee): follower at http://127.0.0.1:22379, version 3.5.30, 20 kB, entry 19
              m3 (61f97220ab052a12): follower at http://127.0.0.1:23379, version 3.5.30, 20 kB, entry 19

            warning [clock-skew] The members' clocks differ by at least 30 s.
              evidence     The clock of m1 agrees with that of this machine.
                           The clock of m2 agrees with that of this machine.
                           The clock of m3 is about 30 s ahead of that of this machine.
              consequence  Certificates and signed tokens may be refused, and the times of log lines mislead.
              next         On each machine, check that the clock is synchronized.
                             $ timedatectl

            Not checked:
              the free disk space of m1, m2 and m3: it is not reported; run etcdctl doctor --node on each machine
              backups: name their directory or URL with --backup

            """,
            output);
    }

    [Theory]
    [InlineData(128, "takes no arguments", "127.0.0.1:2379")]
    [InlineData(128, "cannot be used with --from", "--from=a", "--save=b")]
    [InlineData(128, "empty string", "--from=")]
    [InlineData(128, "no finding is called", "--accept=even_voters")]
    [InlineData(128, "takes URLs such as", "--metrics-urls=2381")]
    [InlineData(128, "between 1s and 1h", "--sample=0s")]
    [InlineData(128, "between 1s and 1h", "--command-timeout=1000000h")]
    [InlineData(3, "cannot read the observations", "--from=/")]
    [InlineData(3, "cannot read the observations", "--from=/", "--accept=outdated-member")]
    [InlineData(3, "larger than 64 MiB", "--from=/dev/zero")]
    public async Task A_mistake_has_an_exit_code_that_no_verdict_has(int expected, string text, params string[] arguments)
    {
        var (code, output, error) = await CtlProcess.RunAsync("", ["doctor", .. arguments]);

        Assert.Equal((expected, ""), (code, output));
        Assert.Contains(text, error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--no-such-flag")]
    [InlineData("--sample=soon")]
    [InlineData("--dial-timeout=1s")] // The tests set its variable too.
    public async Task A_wrong_flag_is_not_taken_for_a_warning(string flag) =>
        Assert.Equal(128, (await CtlProcess.RunAsync("", "doctor", flag)).Code);

    [Fact]
    public async Task Saving_replaces_earlier_observations_but_no_other_file()
    {
        var (earlier, backup) = (_directory.File("earlier"), _directory.File("backup.db"));
        File.Copy(Saved, earlier);
        await File.WriteAllTextAsync(backup, "the only backup");

        // These endpoints are not valid, so nothing is dialed.
        var replaced = await CtlProcess.RunAsync("", "doctor", "--endpoints=ftp://me:secret@host", $"--save={earlier}");
        var refused = await CtlProcess.RunAsync("", "doctor", "--endpoints=host", $"--save={backup}");

        Assert.Equal((2, 6), (replaced.Code, refused.Code));
        Assert.Equal("ftp://host", ObservationFile.Read(await File.ReadAllBytesAsync(earlier)).Endpoints.Single().Endpoint);
        Assert.DoesNotContain("secret", replaced.Output + await File.ReadAllTextAsync(earlier), StringComparison.Ordinal);
        Assert.StartsWith("CRITICAL: host is not a valid endpoint.", refused.Output, StringComparison.Ordinal);
        Assert.Equal("the only backup", await File.ReadAllTextAsync(backup));
    }
}
