namespace Netcd.Scheduling;

/// <summary>The cases of <see cref="NextStep"/>.</summary>
public enum NextStepKind
{
    Again,
    Disk,
    Idle,
    Pause,
    Ended,
}
