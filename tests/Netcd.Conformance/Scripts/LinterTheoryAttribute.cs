using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Scripts;

/// <summary>A test that needs the linters of scripts, which not every machine can fetch.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class LinterTheoryAttribute : TheoryAttribute
{
    public LinterTheoryAttribute()
    {
        if (!File.Exists(Path.Combine(Programs.Peers, "linters", "bin", "mypy")))
        {
            Skip = "left out (the linters are missing: install micromamba, then run ./test --all)";
        }
    }
}
