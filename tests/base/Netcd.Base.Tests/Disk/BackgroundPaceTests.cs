using Netcd.Disk.Background;
using Netcd.TestKit;

namespace Netcd.Disk.Tests;

/// <summary>A job of 2 GB beside a log, on a disk that does one thing after the other. Times are in milliseconds.</summary>
public sealed class BackgroundPaceTests
{
    private const int Pieces = 2000;

    [Fact]
    public void A_job_never_rests_if_nobody_writes()
    {
        var run = Run(new Scene { PutPause = double.PositiveInfinity });

        Assert.Equal(0, run.Rests);
    }

    [Theory]
    [InlineData(0.5)]
    [InlineData(20)]
    [InlineData(400)]
    public void A_job_never_rests_for_a_log_that_is_as_slow_as_before(double sync)
    {
        var run = Run(new Scene { PieceOnDisk = 0, Sync = _ => sync });

        Assert.Equal(0, run.Rests);
    }

    [Theory]
    [InlineData(1.5, 2)]
    [InlineData(4, 2)]
    [InlineData(4, 50)]
    public void A_job_that_delays_the_log_leaves_the_disk_without_a_queue(double pieceOnDisk, double putPause)
    {
        var scene = new Scene { PieceOnDisk = pieceOnDisk, PutPause = putPause };
        var (paced, unpaced) = (Run(scene), Run(scene with { Yields = false }));

        Assert.InRange(paced.MeanSync, 0, unpaced.MeanSync / 2);
        Assert.InRange(paced.Took, 0, Pieces * 10);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(50)]
    [InlineData(1000)]
    [InlineData(1e6)]
    public void A_job_stops_resting_if_the_log_has_become_slow_for_another_reason(double sync)
    {
        var run = Run(new Scene { PieceOnDisk = 0, Sync = now => now < 100 ? 0.5 : sync });

        Assert.NotEqual(0, run.Rests);
        Assert.InRange(run.Took, 0, (Pieces * 0.5) + 2500);
    }

    [Fact]
    public void A_job_yields_again_after_such_a_slowness_has_passed()
    {
        var scene = new Scene { Sync = now => now is > 0 and < 3000 ? 60 : 0.5, CountsFrom = 5000 };

        Assert.InRange(Run(scene).MeanSync, 0, Run(scene with { Yields = false }).MeanSync / 2);
    }

    [Fact]
    public void One_slow_sync_among_few_is_soon_forgotten()
    {
        var run = Run(new Scene { PieceOnDisk = 0, PutPause = 500, Sync = now => now is > 0 and < 500 ? 100 : 1 });

        Assert.InRange(run.Took, 0, (Pieces * 0.5) + 1200);
    }

    [Theory]
    [InlineData(0,  32)]
    [InlineData(14, 32)]
    public void The_work_on_a_piece_counts_as_part_of_its_time(int work, int expected)
    {
        var time = new ManualTime();
        var syncs = new LogSyncs(time);
        var pace = new BackgroundPace(syncs);
        syncs.Begin();
        time.Advance(TimeSpan.FromMilliseconds(50));
        var took = TimeSpan.Zero;
        for (var piece = 0; piece < 10; piece++)
        {
            var began = time.GetTimestamp();
            time.Advance(TimeSpan.FromMilliseconds(work));
            time.Advance(pace.After(4 << 20));
            took = time.GetElapsedTime(began);
        }

        Assert.Equal(expected, took.TotalMilliseconds);
    }

    [Fact]
    public void A_job_that_is_slow_by_itself_rests_for_a_quarter_of_its_work()
    {
        var run = Run(new Scene { PieceOnDisk = 0, PieceBytes = 64 << 10, Work = 1, SyncWhileWorking = 5 });

        Assert.InRange(run.Took, Pieces * 1.1, Pieces * 1.3);
    }

    [Fact]
    public void A_stall_during_one_trial_does_not_end_the_yielding()
    {
        var (plain, stalls) = (Run(new Scene()), 0);
        var run = Run(new Scene { SyncInTrial = () => stalls++ % 100 == 0 ? 250 : 0.5 });

        Assert.NotEqual(0, stalls);
        Assert.InRange(run.Took, plain.Took * 0.95, Pieces * 10);
    }

    [Fact]
    public void A_stall_among_the_first_syncs_does_not_count_as_usual()
    {
        var run = Run(new Scene { LogBegins = -120, Sync = now => now < -100 ? 100 : 0.5 });

        Assert.InRange(run.MeanSync, 0, 2 * Run(new Scene()).MeanSync);
    }

    // A Go member closes a connection that is silent for five seconds.
    [Theory]
    [InlineData(90)]
    [InlineData(24_000)]
    [InlineData(3_600_000)]
    public void A_long_wait_for_the_receiver_is_not_followed_by_a_long_rest(int waited)
    {
        var time = new ManualTime();
        var syncs = new LogSyncs(time);
        var pace = new BackgroundPace(syncs);
        pace.After(32 << 10);
        syncs.Begin();
        time.Advance(TimeSpan.FromMilliseconds(waited));

        Assert.InRange(pace.After(32 << 10).TotalMilliseconds, 0, 25);
    }

    [Fact]
    public void A_trial_without_a_sync_does_not_confirm_a_stall()
    {
        var time = new ManualTime();
        var syncs = new LogSyncs(time);
        Sync(1);
        var pace = new BackgroundPace(syncs);
        Sync(50);
        RestUntilTrial();
        Sync(100);
        RestUntilTrial();
        time.Advance(TimeSpan.FromMilliseconds(110));

        Assert.NotEqual(TimeSpan.Zero, pace.After(4 << 20));

        void Sync(int milliseconds)
        {
            syncs.Begin();
            time.Advance(TimeSpan.FromMilliseconds(milliseconds));
            syncs.End();
        }

        void RestUntilTrial()
        {
            for (var pieces = 0; pace.After(1 << 20) is { TotalMilliseconds: < 100 } rest; pieces++)
            {
                Assert.InRange(pieces, 0, 1000);
                time.Advance(rest);
                if (pieces == 20)
                {
                    Sync(50);
                }
            }
        }
    }

    [Fact]
    public void A_checkpoint_pauses_only_while_somebody_writes()
    {
        var time = new ManualTime();
        var syncs = new LogSyncs(time);
        Assert.Equal(TimeSpan.Zero, DiskPolicy.CheckpointBlockPause(syncs));
        syncs.Begin();
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.NotEqual(TimeSpan.Zero, DiskPolicy.CheckpointBlockPause(syncs));
        syncs.End();
        time.Advance(TimeSpan.FromMilliseconds(999));
        Assert.NotEqual(TimeSpan.Zero, DiskPolicy.CheckpointBlockPause(syncs));
        time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal(TimeSpan.Zero, DiskPolicy.CheckpointBlockPause(syncs));
    }

    // The job begins at 0, and at most eight of its pieces wait for the disk.
    private static (double Took, double MeanSync, long Rests) Run(Scene scene)
    {
        var time = new ManualTime();
        var syncs = new LogSyncs(time);
        BackgroundPace? pace = null;
        var (now, diskFree, nextPiece, nextOfLog, sent) = (scene.LogBegins, double.MinValue, 0.0, scene.LogBegins, 0);
        var (began, took, trialEnds) = (0.0, new List<double>(), double.MinValue);
        while (sent < Pieces)
        {
            var next = Math.Min(nextPiece, nextOfLog);
            time.Advance(TimeSpan.FromMilliseconds(next - now));
            now = next;
            if (now == nextPiece)
            {
                pace ??= new BackgroundPace(syncs);
                (diskFree, sent) = (Math.Max(diskFree, now) + scene.PieceOnDisk, sent + 1);
                var rest = scene.Yields ? pace.After(scene.PieceBytes).TotalMilliseconds : 0;
                trialEnds = rest >= 100 ? now + rest : trialEnds;
                nextPiece = Math.Max(now + rest + scene.Work, diskFree - (8 * scene.PieceOnDisk));
            }
            else if (syncs.IsSyncing)
            {
                syncs.End();
                took.AddRange(began >= scene.CountsFrom ? [now - began] : []);
                nextOfLog = now + scene.PutPause;
            }
            else
            {
                syncs.Begin();
                var sync = now < trialEnds ? scene.SyncInTrial?.Invoke() : now > 0 ? scene.SyncWhileWorking : null;
                (began, nextOfLog) = (now, Math.Max(diskFree, now) + (sync ?? scene.Sync(now)));
            }
        }

        return (now, took.DefaultIfEmpty().Average(), syncs.Rests);
    }

    private sealed record Scene
    {
        public double PieceOnDisk { get; init; } = 4;

        public double PutPause { get; init; } = 2;

        public Func<double, double> Sync { get; init; } = static _ => 0.5;

        public Func<double>? SyncInTrial { get; init; }

        public double? SyncWhileWorking { get; init; }

        public int PieceBytes { get; init; } = 1 << 20;

        public double Work { get; init; } = 0.5;

        public double LogBegins { get; init; } = -10_000;

        public double CountsFrom { get; init; }

        public bool Yields { get; init; } = true;
    }
}
