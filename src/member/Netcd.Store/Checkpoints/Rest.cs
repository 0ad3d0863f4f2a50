using Netcd.Base.TestBuilds;

namespace Netcd.Store.Checkpoints;

/// <summary>A time in which a part of the <see cref="Checkpointer"/> begins no work. The default is over.</summary>
internal readonly record struct Rest(long Since, TimeSpan Length)
{
    public static TimeSpan Shortest =>
        TimeSpan.FromMilliseconds(Knob.Of(1000, least: 20, "CheckpointRestMilliseconds"));

    public bool IsOver(TimeProvider time) => time.GetElapsedTime(Since) >= Length;
}
