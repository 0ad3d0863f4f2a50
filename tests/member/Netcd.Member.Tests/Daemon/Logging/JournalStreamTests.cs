using System.Net.Sockets;
using System.Text;
using Netcd.Daemon.Logging;

namespace Netcd.Daemon.Tests.Logging;

public sealed class JournalStreamTests : IDisposable
{
    private readonly string _path = Path.Combine(Path.GetTempPath(), $"netcd-journal-{Guid.NewGuid():N}");
    private readonly MemoryStream _fallback = new();

    [Theory]
    [InlineData("""{"level":"warn","msg":"slow"}""", 4)]
    [InlineData("""{"level":"fatal","msg":"the end"}""", 2)]
    [InlineData("2026-12-24T00:00:00.000Z\tINFO\tready", 6)]
    public void A_line_reaches_the_journal_with_its_priority(string line, int priority)
    {
        using var journal = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        journal.Bind(new UnixDomainSocketEndPoint(_path));
        using var stream = new JournalStream(_path, _fallback);
        stream.Write(Encoding.UTF8.GetBytes(line + "\n"));
        var datagram = new byte[1000];
        var fields = Encoding.UTF8.GetString(datagram, 0, journal.Receive(datagram)).Split('\n');
        Assert.Equal([$"PRIORITY={priority}", $"MESSAGE={line}", ""], fields.Where(field => !field.StartsWith("SYSLOG_", StringComparison.Ordinal)));
        Assert.Equal(0, _fallback.Length);
    }

    [Fact]
    public void Without_a_journal_lines_go_to_standard_error()
    {
        using var stream = new JournalStream(_path, _fallback);
        stream.Write("one\n"u8);
        Assert.Equal("one\n"u8, _fallback.ToArray());
    }

    public void Dispose()
    {
        File.Delete(_path);
        _fallback.Dispose();
    }
}
