namespace Netcd.TestKit;

/// <summary>The trait that moves a test to another group of <c>./test</c>: <c>[Trait(TestGroup.Name, TestGroup.Slow)]</c>.</summary>
public static class TestGroup
{
    public const string Name = "Group";

    /// <summary>A test of whole programs that plain <c>./test</c> runs. It needs no root, download or published program.</summary>
    public const string Core = "core";

    /// <summary>A test of the published programs that every run of <c>./test --ci</c> has.</summary>
    public const string Smoke = "smoke";

    /// <summary>A unit test that takes long, or needs something that a stock system lacks.</summary>
    public const string Slow = "slow";
}
