namespace Netcd.Conformance.Backups;

/// <summary>A test that needs SeaweedFS. Without it, <c>tools/run-tests</c> lists the test as left out.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class S3FactAttribute : FactAttribute
{
    public S3FactAttribute()
    {
        if (!File.Exists(S3Server.Program))
        {
            Skip = "left out (SeaweedFS is missing: install micromamba, then run ./test --all)";
        }
    }
}
