using System.Text.RegularExpressions;

namespace Netcd.Tidy;

/// <summary>MemberStateKeeper alone knows how the facts about a member make up its state.</summary>
public sealed partial class StateTests
{
    private const string Answer =
        @"[sS]tate\.(?:Current|IsQuarantined|LacksDatabase|IsClosingDatabase|IsServing|MayServe|IsStopping|Failure|IsOpen|IsOnlyVoter|ToleratesDamage)\b";

    [Fact]
    public void No_other_code_combines_answers_about_the_state_of_a_member() => Assert.Empty(
        from file in Checkout.Sources
        where file.StartsWith("src/member/", StringComparison.Ordinal) && !file.EndsWith("/MemberStateKeeper.cs", StringComparison.Ordinal)
        from statement in Checkout.Text(file).Split(';', '{', '}')
        where Combination().IsMatch(statement)
        select $"{file}: {statement.Trim()}");

    [GeneratedRegex($@"{Answer}[^?]*(?:&&|\|\|)[^?]*{Answer}", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Combination();
}
