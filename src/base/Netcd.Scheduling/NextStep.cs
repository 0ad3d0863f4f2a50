namespace Netcd.Scheduling;

/// <summary>When a loop wants its next step. It may come sooner, so it must check whether its work is due.</summary>
public readonly record struct NextStep(NextStepKind Kind, TimeSpan Time)
{
    /// <summary>There is more to do at once.</summary>
    public static NextStep Again => new(NextStepKind.Again, TimeSpan.Zero);

    /// <summary>
    /// The next step waits for the disk. A thread continues at once. A simulation lets time pass first, so that other
    /// loops see this one in the middle of its work.
    /// </summary>
    public static NextStep Disk => new(NextStepKind.Disk, TimeSpan.Zero);

    /// <summary>There is nothing to do until the loop is woken.</summary>
    public static NextStep Idle => new(NextStepKind.Idle, Timeout.InfiniteTimeSpan);

    /// <summary>There are no more steps.</summary>
    public static NextStep Ended => new(NextStepKind.Ended, TimeSpan.Zero);

    /// <summary>There is nothing to do until the loop is woken, or this time has passed.</summary>
    public static NextStep IdleFor(TimeSpan time) => new(NextStepKind.Idle, time);

    /// <summary>Leaves the processor to others. Only <see cref="ILoopDriver.Join"/> ends the pause early.</summary>
    public static NextStep Pause(TimeSpan time) => new(NextStepKind.Pause, time);

    /// <summary>The next step waits for the disk, after a pause that may be zero.</summary>
    public static NextStep DiskAfter(TimeSpan pause) => pause > TimeSpan.Zero ? Pause(pause) : Disk;
}
