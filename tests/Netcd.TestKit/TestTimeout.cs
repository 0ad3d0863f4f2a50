namespace Netcd.TestKit;

/// <summary>Bounds every wait in a test, so that a hang becomes a failure with a stack trace.</summary>
public static class TestTimeout
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    public static CancellationToken Token() => new CancellationTokenSource(Limit).Token;
}
