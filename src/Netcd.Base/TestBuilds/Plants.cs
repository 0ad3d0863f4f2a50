using System.Runtime.CompilerServices;

namespace Netcd.Base.TestBuilds;

/// <summary>Puts a known fault back into a test build, to prove that the simulator finds it.</summary>
public static class Plants
{
    /// <summary>The fault that is put back. Only test builds look at it.</summary>
    public static Plant Active { get; set; }

    /// <summary>Always false in a released program.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool IsOn(Plant plant) => TestBuild.IsOn && Active == plant;
}
