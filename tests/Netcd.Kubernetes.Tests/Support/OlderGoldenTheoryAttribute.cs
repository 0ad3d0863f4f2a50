namespace Netcd.Kubernetes.Tests.Support;

/// <summary>Like <see cref="GoldenFactAttribute"/>, for the golden objects of older releases.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class OlderGoldenTheoryAttribute : TheoryAttribute
{
    public OlderGoldenTheoryAttribute()
    {
        if (GoldenObjects.OlderPath is null)
        {
            Skip = "left out (Kubernetes' golden objects are missing: shared/fixtures beside the checkout)";
        }
    }
}
