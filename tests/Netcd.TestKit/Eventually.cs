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
        var last = default(T);
        if (await PollAsync(async () => isRight(last = await read()), limit, static _ => TimeSpan.FromMilliseconds(5)) is var (waited, answers))
        {
            throw new TimeoutException($"waited {waited.TotalSeconds:f0} s for {what}\nexpected: {expected}\nlast saw: {last}{answers}");
        }
    }

    /// <summary>For a condition that asks another process. The test fails with the problem if it does not come true.</summary>
    /// <param name="pause">Gets the time that has passed. By default, it pauses for 20 ms.</param>
    public static async Task UntilAsync(string problem, Func<Task<bool>> condition, TimeSpan? limit = null, Func<TimeSpan, TimeSpan>? pause = null)
    {
        if (await PollAsync(condition, limit, pause ?? (static _ => TimeSpan.FromMilliseconds(20))) is var (waited, answers))
        {
            Xunit.Assert.Fail($"{problem} after {waited}{answers}");
        }
    }

    // Returns null if the condition has come true in time.
    private static async Task<(TimeSpan Waited, string Answers)?> PollAsync(Func<Task<bool>> condition, TimeSpan? limit, Func<TimeSpan, TimeSpan> pause)
    {
        var clock = Stopwatch.StartNew();
        for (var answers = Seen.Begin(); !await condition(); answers = Seen.Begin())
        {
            if (clock.Elapsed >= (limit ?? TestTimeout.Limit))
            {
                return (clock.Elapsed, $"{answers}");
            }

            await Task.Delay(pause(clock.Elapsed));
        }

        return null;
    }
}
