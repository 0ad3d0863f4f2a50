using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Netcd.TestKit;

/// <summary>Waits for something that another thread or process does. A wait that fails says what it saw last.</summary>
public static class Eventually
{
    public static Task TrueAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        EqualAsync(true, condition, what);

    public static Task TrueAsync(Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        EqualAsync(true, condition, what);

    public static Task EqualAsync<T>(T expected, Func<T> read, [CallerArgumentExpression(nameof(read))] string what = "") =>
        EqualAsync(expected, () => Task.FromResult(read()), what);

    public static Task EqualAsync<T>(T expected, Func<Task<T>> read, [CallerArgumentExpression(nameof(read))] string what = "") =>
        MatchesAsync(read, seen => EqualityComparer<T>.Default.Equals(seen, expected), limit: null, what, $"{expected}");

    public static Task MatchesAsync<T>(
        Func<T> read, Func<T, bool> isRight, TimeSpan? limit = null,
        [CallerArgumentExpression(nameof(read))] string what = "", [CallerArgumentExpression(nameof(isRight))] string expected = "") =>
        MatchesAsync(() => Task.FromResult(read()), isRight, limit, what, expected);

    [OverloadResolutionPriority(1)]
    public static async Task MatchesAsync<T>(
        Func<Task<T>> read, Func<T, bool> isRight, TimeSpan? limit = null,
        [CallerArgumentExpression(nameof(read))] string what = "", [CallerArgumentExpression(nameof(isRight))] string expected = "")
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var answers = Seen.Begin();
            var seen = await read();
            if (isRight(seen))
            {
                return;
            }

            if (clock.Elapsed >= (limit ?? TestTimeout.Limit))
            {
                throw new TimeoutException($"waited {clock.Elapsed.TotalSeconds:f0} s for {what}\nexpected: {expected}\nlast saw: {seen}{answers}");
            }

            await Task.Delay(5);
        }
    }
}
