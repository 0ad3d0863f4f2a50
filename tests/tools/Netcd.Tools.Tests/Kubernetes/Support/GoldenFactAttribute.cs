namespace Netcd.Kubernetes.Tests.Support;

/// <summary>
/// A test that needs Kubernetes' golden objects, which are not part of the repository. Without them it is skipped, and
/// <c>tools/run-tests</c> lists it with the reason.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class GoldenFactAttribute : FactAttribute
{
    public GoldenFactAttribute()
    {
        if (GoldenObjects.ArchivePath is null || GoldenObjects.OlderPath is null)
        {
            Skip = "left out (Kubernetes' golden objects are missing: shared/fixtures beside the checkout)";
        }
    }
}
