namespace Netcd.TestKit;

/// <summary>Waits until another thread has made a condition true.</summary>
public static class Eventually
{
    public static async Task TrueAsync(Func<bool> condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        var timeout = TestTimeout.Token();
        while (!condition())
        {
            await Task.Delay(5, timeout);
        }
    }

    public static async Task TrueAsync(Func<Task<bool>> condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        var timeout = TestTimeout.Token();
        while (!await condition())
        {
            await Task.Delay(5, timeout);
        }
    }
}
