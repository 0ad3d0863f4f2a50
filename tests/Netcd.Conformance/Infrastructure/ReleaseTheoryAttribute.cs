namespace Netcd.Conformance.Infrastructure;

/// <summary>A theory that needs real etcd 3.6 or 3.7. Without it, <c>tools/run-tests</c> lists it as left out.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ReleaseTheoryAttribute : TheoryAttribute
{
    public ReleaseTheoryAttribute(params ServerKind[] needed)
    {
        Needed = needed;
        Skip = OptionalReleases.LeftOut(needed);
    }

    public ServerKind[] Needed { get; }
}
