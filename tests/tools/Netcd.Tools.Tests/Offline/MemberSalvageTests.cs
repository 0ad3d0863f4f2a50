using Netcd.Offline.Salvaging;
using Netcd.Offline.Tests.Support;

namespace Netcd.Offline.Tests;

/// <summary>What only a program can stage: a disk that fails, and a signal at any step.</summary>
public sealed class MemberSalvageTests : IDisposable
{
    private readonly OfflineFixture _files = new();
    private readonly SalvageOptions _options;

    public MemberSalvageTests() => _options = new SalvageOptions(_files.DataDirectory("etcd-3.5.30-datadir"), _files.Path("out.db"));

    [Fact]
    public void Each_step_shows_its_progress_and_leaves_nothing_if_it_is_interrupted()
    {
        List<string> steps = [];
        var tools = _files.Tools with { Progress = (work, _, _) => steps.Add(work) };
        Assert.Equal(SalvageVerdict.Exact, new MemberSalvage(tools, _options).Run(CancellationToken.None).Verdict);
        Assert.Superset(new HashSet<string>(["reading the log", "replaying the log", "computing the hash"], StringComparer.Ordinal), steps.ToHashSet(StringComparer.Ordinal));
        File.Delete(_options.Output);
        for (var last = 1; last < steps.Count; last++)
        {
            using var signal = new CancellationTokenSource();
            var count = 0;
            tools = tools with { Progress = (_, _, _) => (++count == last ? signal.Cancel : default(Action))?.Invoke() };
            Assert.Throws<OperationCanceledException>(() => new MemberSalvage(tools, _options).Run(signal.Token));
            Assert.Empty(Directory.GetFileSystemEntries(_files.Path(""), "out.db*"));
        }
    }

    [Theory]
    [InlineData("/snap/db", 0, 1 << 30, SalvageVerdict.Exact)]
    [InlineData(".wal", 32 << 20, 1, SalvageVerdict.Unverified)]
    [InlineData(".wal", 0, 1 << 30, SalvageVerdict.Unverified)]
    public void Sectors_that_cannot_be_read_count_as_damage(string file, long offset, int length, SalvageVerdict verdict)
    {
        var sound = new MemberSalvage(_files.Tools, _options with { Output = _files.Path("sound.db") }).Run(CancellationToken.None);
        var report = new MemberSalvage(new OfflineTools(BadSectors.In(file, offset, length)), _options).Run(CancellationToken.None);
        Assert.Equal((verdict, sound.Keys, sound.Revision), (report.Verdict, report.Keys, report.Revision));
        Assert.Contains("Input/output error", report.Damage);
    }

    public void Dispose() => _files.Dispose();
}
