using System.Text;
using System.Text.Json.Nodes;
using Netcd.Daemon.Logging;
using Netcd.TestKit;

namespace Netcd.Daemon.Tests.Logging;

public sealed class AccessLogWriterTests
{
    private readonly List<string> _warnings = [];

    [Fact]
    public async Task While_the_output_hangs_lines_are_dropped_and_a_later_line_has_their_number()
    {
        const int Lines = 3 * AccessLogWriter.QueueBytesMax / 1000;
        using var output = new Output();
        output.Open.Reset();
        using var writer = Start(new AccessLogTarget(output, null));
        for (var i = 0; i < Lines; i++)
        {
            writer.Append(Line(i), 1);
        }

        Assert.InRange(writer.Dropped.Value, Lines / 4, Lines * 3 / 4);
        output.Open.Set();
        await Eventually.EqualAsync(Lines, () => writer.Written.Value + writer.Dropped.Value);
        writer.Append(Line(Lines), 1);
        writer.Dispose();

        var lines = Parse(Encoding.UTF8.GetString(output.ToArray()));
        var numbers = lines.Select(line => (int?)line["n"]).OfType<int>().ToList();
        Assert.Equal(numbers.Order(), numbers);
        Assert.Equal(
            (Lines, writer.Written.Value, writer.Dropped.Value),
            (numbers[^1], numbers.Count, lines.Sum(line => (long?)line["dropped"] ?? 0)));
        Assert.Equal(["the output did not accept them in time"], _warnings);
        Assert.InRange(output.LongestWrite, 1, 4096);
    }

    [Fact]
    public async Task Lines_that_a_full_disk_refuses_are_counted_and_the_log_goes_on_afterwards()
    {
        using var output = new Output { IsFull = true };
        using var writer = Start(new AccessLogTarget(output, null));
        writer.Append([.. Line(1), .. Line(2)], 2);
        await Eventually.EqualAsync(2, () => writer.Dropped.Value);
        output.IsFull = false;
        writer.Append(Line(3), 1);
        writer.Dispose();

        Assert.Equal([(2, null), (null, 3)], Parse(Encoding.UTF8.GetString(output.ToArray())).Select(line => ((int?)line["dropped"], (int?)line["n"])));
        Assert.Equal(["No space left on device"], _warnings);
    }

    [Fact]
    public void A_line_that_a_kill_has_cut_does_not_spoil_the_next()
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory.File("a.log"), "{\"n\":");
        using (var writer = Start(AccessLogTarget.Open(directory.File("a.log"), new LogRotation())))
        {
            writer.Append("{}\n"u8, 1);
        }

        Assert.Equal("{\"n\":\n{}\n", File.ReadAllText(directory.File("a.log")));
    }

    [Fact]
    public void Files_are_rotated_between_lines_and_none_replaces_another_within_a_millisecond()
    {
        const int Lines = 5000;
        using var directory = new TemporaryDirectory();
        var (path, frozen) = (directory.File("logs/a.log"), new ManualTime());
        using (var writer = Start(new AccessLogTarget(new RotatingFile(path, new LogRotation { MaxSize = 1 }, frozen), path)))
        {
            writer.Append([.. Enumerable.Range(0, Lines).SelectMany(Line)], Lines);
        }

        var files = Directory.GetFiles(directory.File("logs")).Order(StringComparer.Ordinal).ToList();
        Assert.All(files, file => Assert.InRange(new FileInfo(file).Length, 1, 1 << 20));
        Assert.Equal(Enumerable.Range(0, Lines), files.SelectMany(file => Parse(File.ReadAllText(file))).Select(line => (int)line["n"]!));
    }

    private static byte[] Line(int number) => Encoding.ASCII.GetBytes($"{{\"n\":{number}}}".PadRight(999) + "\n");

    private static List<JsonNode> Parse(string text) => [.. text.Split('\n')[..^1].Select(line => JsonNode.Parse(line)!)];

    private AccessLogWriter Start(AccessLogTarget target) => new(target, TimeProvider.System, _warnings.Add);

    private sealed class Output : MemoryStream
    {
        public ManualResetEventSlim Open { get; } = new(true);

        public bool IsFull { get; set; }

        public int LongestWrite { get; private set; }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            Assert.True(Open.Wait(TimeSpan.FromMinutes(1)));
            LongestWrite = Math.Max(LongestWrite, buffer.Length);
            base.Write(IsFull ? throw new IOException("No space left on device") : buffer);
        }
    }
}
