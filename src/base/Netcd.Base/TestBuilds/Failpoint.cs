using System.Runtime.CompilerServices;

namespace Netcd.Base.TestBuilds;

/// <summary>
/// A place where a test build can be told to crash or to sleep. It has the name of the same place in etcd, so that
/// etcd's robustness suite can drive it (docs/developers/testing.md). A released program has neither the call nor
/// the name.
/// </summary>
public static class Failpoint
{
    /// <summary>Called with the name of each failpoint that is reached. Only test builds call it.</summary>
    public static Action<string>? Reached { get; set; }

    /// <summary>
    /// Whether a leader keeps no more of the log than etcd's does. etcd's robustness suite counts on a snapshot for a
    /// follower that is that far behind. Always false in a released program, and in the simulator.
    /// </summary>
    public static bool KeepsLogAsEtcd
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => TestBuild.IsOn && field;
        set;
    }

    /// <param name="name">A literal, which <c>tests/Netcd.Failpoints/FailpointNames.cs</c> must list.</param>
    /// <param name="when">Whether this is the case that the name stands for. It must cost nothing to compute.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Hit(string name, bool when = true)
    {
        if (TestBuild.IsOn && when)
        {
            Reached?.Invoke(name);
        }
    }
}
