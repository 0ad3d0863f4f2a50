using System.Globalization;
using Netcd.Base;

namespace Netcd.State.Machine.Versions;

/// <summary>
/// Major and minor number of a version, which determine whether programs and clusters are compatible.
/// </summary>
public readonly record struct Release(int Major, int Minor) : IComparable<Release>
{
    /// <summary>The lowest cluster version (api/version/version.go, MinClusterVersion).</summary>
    public static readonly Release Lowest = new(3, 0);

    /// <summary>The release that this program is equivalent to.</summary>
    public static readonly Release Own = TryParse(ServerVersion.Text, out var own) ? own : Lowest;

    /// <summary>The first release that knows version 3 requests about members and versions.</summary>
    public static readonly Release FirstWithoutV2 = new(3, 5);

    /// <summary>The first release with --max-learners. Members of older ones accept one learner.</summary>
    public static readonly Release FirstWithLearnersMax = new(3, 6);

    /// <summary>The release before this one. Only a downgrade by one step is possible.</summary>
    public Release Previous => this with { Minor = Minor - 1 };

    public static bool operator <(Release left, Release right) => left.CompareTo(right) < 0;

    public static bool operator >(Release left, Release right) => left.CompareTo(right) > 0;

    public static Release Min(Release left, Release right) => left < right ? left : right;

    /// <summary>
    /// Reads a version of a member or a cluster, such as <c>3.6.14</c>, with or without a leading v. Suffixes such as
    /// <c>-rc.1</c> and <c>+build</c> are ignored.
    /// </summary>
    public static bool TryParse(string text, out Release release)
    {
        var numbers = text.AsSpan(text.StartsWith('v') ? 1 : 0);
        var end = numbers.IndexOfAny('-', '+');
        numbers = end < 0 ? numbers : numbers[..end];
        Span<Range> parts = stackalloc Range[4];
        release = default;
        if (numbers.Split(parts, '.') != 3
            || !TryParseNumber(numbers[parts[0]], out var major)
            || !TryParseNumber(numbers[parts[1]], out var minor)
            || !TryParseNumber(numbers[parts[2]], out _))
        {
            return false;
        }

        release = new Release(major, minor);
        return true;
    }

    /// <summary>Whether a program, or all members of a cluster, with this version know --max-learners.</summary>
    public static bool HasLearnersMax(string version) =>
        TryParse(version, out var release) && !(release < FirstWithLearnersMax);

    /// <summary>Returns a cluster version as upstream logs it, without the patch number: <c>3.5</c>.</summary>
    public static string Short(string version) => TryParse(version, out var release)
        ? string.Create(CultureInfo.InvariantCulture, $"{release.Major}.{release.Minor}")
        : version;

    public int CompareTo(Release other) => (Major, Minor).CompareTo((other.Major, other.Minor));

    /// <summary>Returns the form of cluster versions: <c>3.6.0</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Major}.{Minor}.0");

    private static bool TryParseNumber(ReadOnlySpan<char> text, out int number) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
