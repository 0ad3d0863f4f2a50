using Netcd.TestKit;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Tests;

public sealed class RevisionClockTests
{
    private readonly ManualTime _time = new();

    [Fact]
    public void Only_what_happened_after_the_first_mark_has_a_time()
    {
        var clock = Noted(10, 10, 14);
        Assert.Equal([null, At(10), At(10), At(15)], new long[] { 10, 11, 14, 15 }.Select(clock.TimeOf));
        Assert.Equal([null, 10, 10, 14], new[] { -1, 0, 9, 99 }.Select(seconds => clock.RevisionAt(At(seconds))));
    }

    [Fact]
    public void A_revision_that_falls_ends_what_is_known() => Assert.True(Noted(10, 20, 5) is { Falls: 1 } clock && clock.Since == At(10));

    [Fact]
    public void The_oldest_marks_make_room()
    {
        var clock = Noted([.. Enumerable.Range(1, 20_002).Select(revision => (long)revision)]);
        Assert.Equal((null, 3), (clock.RevisionAt(At(9)), clock.RevisionAt(At(10))));
    }

    private static DateTimeOffset At(int seconds) => DateTimeOffset.UnixEpoch.AddSeconds(seconds);

    private RevisionClock Noted(params long[] revisions)
    {
        var clock = new RevisionClock(_time);
        foreach (var revision in revisions)
        {
            clock.Note(revision);
            _time.Advance(RevisionClock.Interval);
        }

        return clock;
    }
}
