using Netcd.TestKit;
using Xunit.Sdk;

namespace Netcd.Conformance.Scripts;

public sealed class LeavingOutTests
{
    [Fact]
    public void A_test_is_left_out_only_if_a_missing_need_is_its_only_failure_and_the_run_is_not_strict()
    {
        static string? Reason(Exception problem, bool isStrict = false) =>
            LeavingOutFramework.ReasonToSkip(ExceptionUtility.ConvertExceptionToFailureInformation(problem), isStrict);

        var missing = Assert.Throws<MissingNeedException>(() => Needs.Programs("sh", "no-such-program"));

        Assert.Equal("left out (no-such-program is missing)", Reason(missing));
        Assert.Equal("left out (no-such-program is missing)", Reason(new AggregateException(missing, new IOException("log", missing))));
        Assert.Null(Reason(missing, isStrict: true));
        Assert.Null(Reason(new AggregateException(missing, new IOException())));
        Assert.Null(Reason(new IOException("left out (a text is not enough)")));
        Assert.Null(Reason(new AggregateException()));
    }
}
