namespace Netcd.Base.TestBuilds;

/// <summary>
/// Tells a test build from a released one. They differ in this file alone: a test program imports
/// <c>tests/TestBuild.targets</c>, and gets this assembly compiled with <c>TEST_BUILD</c>. In a released program the
/// answer is a constant, so the native compiler drops all code that depends on it.
/// </summary>
public static class TestBuild
{
#if TEST_BUILD
    public static bool IsOn => true;
#else
    public static bool IsOn => false;
#endif
}
