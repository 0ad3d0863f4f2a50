using System.Globalization;
using System.Runtime.InteropServices;

namespace Netcd.Kubernetes.Schema;

/// <summary>The releases of Kubernetes that have a field or a resource, by their second number: 24 for 1.24.</summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct ReleaseSpan(int First, int Last)
{
    /// <summary>Stands for the newest release, and for all after it.</summary>
    public const int Newest = int.MaxValue;

    public static ReleaseSpan All => new(0, Newest);

    /// <summary>Reads <c>1.19-1.20</c>, <c>-1.24</c> or <c>1.22-</c>; null for other texts.</summary>
    public static ReleaseSpan? Parse(string word) =>
        word.Split('-') is [var first, var last] && Minor(first, 0) is { } from && Minor(last, Newest) is { } to
            ? new ReleaseSpan(from, to)
            : null;

    private static int? Minor(string release, int missing) =>
        release.Length == 0 ? missing
        : release.StartsWith("1.", StringComparison.Ordinal)
            && int.TryParse(release.AsSpan(2), NumberStyles.None, CultureInfo.InvariantCulture, out var minor) ? minor
        : null;
}
