using System.Runtime.CompilerServices;
using Netcd.Base.TestBuilds;

namespace Netcd.Simulation.Planted;

/// <summary>
/// Puts a known fault back, to prove that the simulator finds it. The faults are in <c>Patches</c>, which
/// <c>tests/plants</c> applies to a copy of the sources.
/// </summary>
public static class Plants
{
    /// <summary>Whether this program was built from that copy. Only there is this class a part of Netcd.Base.</summary>
    public static bool AreBuiltIn => typeof(Plants).Assembly == typeof(TestBuild).Assembly;

    /// <summary>The fault that is put back.</summary>
    public static Plant Active { get; set; }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool IsOn(Plant plant) => TestBuild.IsOn && Active == plant;
}
