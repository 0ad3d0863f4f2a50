using Netcd.Base;
using Netcd.Server.Loops.Shared;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Loops;

public sealed class ChoreLoopTests
{
    private readonly SimScheduler _scheduler = new(new Prng(1));
    private readonly SimProcess _process;
    private readonly ChoreLoop _loop;

    public ChoreLoopTests()
    {
        _process = new SimProcess(_scheduler, "member");
        _loop = new ChoreLoop("housekeeping", _process, failure => Assert.Fail(failure.ToString()), waitsForDisk: true);
        _loop.Start();
    }

    [Fact]
    public void Repeated_work_is_queued_only_once_while_the_disk_stalls()
    {
        var rounds = 0;
        _process.DiskHangsUntil = TimeSpan.FromSeconds(2000);
        for (var i = 0; i < 1000; i++)
        {
            _loop.PostOnce(Round);
            _scheduler.RunFor(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(0, rounds);
        _scheduler.RunFor(TimeSpan.FromSeconds(2000));
        Assert.Equal(1, rounds);

        // The work can be posted again, even when nothing else is posted.
        _loop.PostOnce(Round);
        _loop.Close();
        _loop.Join();
        Assert.Equal(2, rounds);

        void Round() => rounds++;
    }

    [Fact]
    public void No_chore_comes_between_the_steps_of_another()
    {
        List<string> done = [];
        _loop.Post(() =>
        {
            done.Add("file");
            _loop.Continue(() => done.Add("record"));
        });
        _loop.Post(() => done.Add("purge"));

        _scheduler.RunFor(TimeSpan.Zero);

        Assert.Equal(["file", "record", "purge"], done);
    }

    [Fact]
    public void The_state_of_a_loop_refuses_other_callers() => Assert.Throws<InvariantException>(_loop.CheckOwner);
}
