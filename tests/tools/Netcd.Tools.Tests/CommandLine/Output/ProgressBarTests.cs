using System.Text;
using Netcd.CommandLine.Output;
using Netcd.TestKit;

namespace Netcd.CommandLine.Tests.Output;

public sealed class ProgressBarTests
{
    [Fact]
    public void The_bar_appears_on_a_terminal_after_a_delay_and_is_erased_at_the_end()
    {
        var time = new ManualTime();
        Assert.Equal(
            "\rcopying [===============               ]  50% 500 MB of 1.0 GB, 500 MB/s\x1b[K\r\x1b[K",
            Drawn(time, isTerminal: true, TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public void Short_operations_and_outputs_other_than_terminals_have_no_bar()
    {
        Assert.Equal("", Drawn(new ManualTime(), isTerminal: true, TimeSpan.FromMilliseconds(400)));
        Assert.Equal("", Drawn(new ManualTime(), isTerminal: false, TimeSpan.FromSeconds(10)));
    }

    [Fact]
    public void Operations_of_known_duration_are_measured_in_seconds()
    {
        var time = new ManualTime();
        Assert.Equal(
            "\rperf [=======                       ]  25% 15 s of 60 s\x1b[K\r\x1b[K",
            Drawn(time, isTerminal: true, TimeSpan.FromSeconds(15),
                bar => bar.Report("perf", TimeSpan.FromMinutes(1))));
    }

    [Fact]
    public void Work_without_a_known_end_shows_how_much_is_done() =>
        Assert.Equal(
            "\rreading: 1,234,567 keys\x1b[K\r\x1b[K",
            Drawn(new ManualTime(), isTerminal: true, TimeSpan.FromSeconds(1),
                bar => bar.Report("reading", 1_234_567, "keys")));

    private static string Drawn(ManualTime time, bool isTerminal, TimeSpan after) =>
        Drawn(time, isTerminal, after, bar =>
        {
            bar.Report("copying", 500_000_000, 1_000_000_000);
            bar.Report("copying", 510_000_000, 1_000_000_000);
        });

    private static string Drawn(ManualTime time, bool isTerminal, TimeSpan after, Action<ProgressBar> report)
    {
        using var error = new MemoryStream();
        using var console = new ProgramConsole(
            Stream.Null, Stream.Null, error, new Dictionary<string, string>(StringComparer.Ordinal))
        {
            IsErrorTerminal = isTerminal,
        };
        using (var bar = new ProgressBar(console, time, TimeSpan.FromMilliseconds(500)))
        {
            time.Advance(after);
            report(bar);
        }

        return Encoding.UTF8.GetString(error.ToArray());
    }
}
