using System.Collections.Concurrent;

namespace Netcd.Conformance.Infrastructure;

/// <summary>
/// The errors of members that have no leader, or could not complete a request in time. From netcd, such an error fails
/// the test, unless the test has caused it. Go etcd is not under test, so its errors are always excused.
/// </summary>
internal static class Transient
{
    private static readonly string[] Texts =
        ["etcdserver: request timed out", "etcdserver: leader changed", "etcdserver: no leader"];

    // By client URL. No two tests have the same port at once, and each start replaces the entry.
    private static readonly ConcurrentDictionary<string, Func<bool>> Excuses = new(StringComparer.Ordinal);

    /// <summary>
    /// Whether a status or a program's output contains such an error. The request may have been applied nevertheless,
    /// or may still be applied.
    /// </summary>
    public static bool IsSaidIn(string text) =>
        Texts.Any(transient => text.Contains(transient, StringComparison.Ordinal));

    /// <summary>Records which program serves at a URL from now on, and when the test expects such errors from it.</summary>
    public static void Register(string url, ServerKind kind, Func<bool>? isExpected = null) => Excuses[url] = () =>
        kind is ServerKind.Go or ServerKind.Go3423 or ServerKind.Go3516 or ServerKind.Go36 or ServerKind.Go37
        || isExpected?.Invoke() == true;

    /// <summary>Whether a client may now repeat a call to these endpoints after such an error.</summary>
    public static bool IsExcusedAt(string endpoints) =>
        endpoints.Split(',').All(url => Excuses.TryGetValue(url, out var isExcused) && isExcused());
}
