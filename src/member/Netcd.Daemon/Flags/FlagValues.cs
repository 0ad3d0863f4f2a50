using Netcd.Daemon.Serving;
using Netcd.Disk;

namespace Netcd.Daemon.Flags;

/// <summary>The value of every flag, and whether the user has set it. Values are validated when they are set.</summary>
internal sealed class FlagValues
{
    private readonly Dictionary<string, string> _given = new(StringComparer.Ordinal);

    /// <summary>The names of the flags that the user has set, in ordinal order.</summary>
    public IEnumerable<string> Given => _given.Keys.Order(StringComparer.Ordinal);

    public bool IsGiven(string name) => _given.ContainsKey(name);

    /// <summary>Validates and sets a flag's value.</summary>
    /// <exception cref="FlagValueException">The value is invalid for the flag's type. The message is Go's.</exception>
    public void Set(FlagDefinition flag, string text)
    {
        Check(flag, text);
        _given[flag.Name] = text;
    }

    /// <summary>
    /// Returns a flag's value. The user may have set it under its deprecated name, <c>--experimental-...</c>.
    /// </summary>
    public string Text(string name) =>
        _given.TryGetValue(name, out var text) || _given.TryGetValue("experimental-" + name, out text)
            ? text
            : (FlagTable.Find(name) ?? throw new ArgumentException(name, nameof(name))).Default;

    public bool Bool(string name) => GoBool.TryParse(Text(name), out var value) && value;

    public long Int64(string name) => GoNumber.TryParseInt64(Text(name), 0, out var value, out _) ? value : 0;

    /// <summary>Returns at most <see cref="long.MaxValue"/>, which no flag needs to exceed.</summary>
    public ulong UInt64(string name) =>
        GoNumber.TryParseUInt64(Text(name), 0, out var value, out _) ? Math.Min(value, long.MaxValue) : 0;

    public TimeSpan Duration(string name) => GoDuration.TryParse(Text(name), out var value) ? value : TimeSpan.Zero;

    /// <summary>A duration for a timer or a socket. They refuse more than 24 days, so it is cut to that.</summary>
    public TimeSpan Timeout(string name) =>
        TimeSpan.FromTicks(Math.Min(Duration(name).Ticks, 24 * TimeSpan.TicksPerDay));

    public IReadOnlyList<EtcdUrl> Urls(string name) =>
        Text(name) is { Length: > 0 } text ? EtcdUrl.ParseList(text) : [];

    /// <summary>Returns the items of a comma-separated list, sorted and without duplicates.</summary>
    public IReadOnlyList<string> Words(string name) =>
        [.. Text(name).Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    /// <summary>
    /// Returns the items of a comma-separated list like <see cref="Words"/>, but untrimmed and with empty ones.
    /// </summary>
    public IReadOnlyList<string> RawWords(string name) =>
        [.. Text(name).Split(',').Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    /// <summary>Converts the paths of certificates, keys and revocation lists to paths that .NET can open.</summary>
    public void ResolveFiles()
    {
        foreach (var name in Given.Where(IsOfFile).ToList())
        {
            _given[name] = SystemPath.Of(_given[name]);
        }

        if (IsGiven("wal-dir"))
        {
            _given["wal-dir"] = LogDirectory(_given["wal-dir"]);
        }
    }

    // Like etcd, use the path that the system finds. netcd 0.1.0 removed ".." from the text instead, and may have left
    // a log there.
    private static string LogDirectory(string path)
    {
        var found = SystemPath.Of(path);
        return found != path && !DataDirectoryCheck.HasLog(found)
            && DataDirectoryCheck.HasLog(Path.GetFullPath(path)) ? path : found;
    }

    private static bool IsOfFile(string name) =>
        name.EndsWith("-file", StringComparison.Ordinal)
        || name is "discovery-cert" or "discovery-key" or "discovery-cacert";

    private static void Check(FlagDefinition flag, string text)
    {
        switch (flag.Kind)
        {
            case FlagKind.Bool when !GoBool.TryParse(text, out _):
            case FlagKind.Duration when !GoDuration.TryParse(text, out _):
                throw new FlagValueException("parse error");
            case FlagKind.Int or FlagKind.Int64:
                CheckInteger(text, isSigned: true);
                break;
            case FlagKind.UInt or FlagKind.UInt64:
                CheckInteger(text, isSigned: false);
                break;
            case FlagKind.UInt32:
                CheckUInt32(text);
                break;
            case FlagKind.Choice when !flag.Choices.Contains(text, StringComparer.Ordinal):
                throw new FlagValueException(
                    flag.Name == "v2-deprecation" ? $"invalid value \"{text}\"" : "invalid value");
            case FlagKind.UrlList when text.Length > 0:
            case FlagKind.UrlListOrAny when text is not "*":
                EtcdUrl.ParseList(text);
                break;
            case FlagKind.FeatureGates:
                FeatureGates.Parse(text);
                break;
        }
    }

    private static void CheckInteger(string text, bool isSigned)
    {
        var fault = isSigned ? GoNumber.Parse(text, 0, out long _) : GoNumber.Parse(text, 0, out ulong _);
        if (fault != NumberFault.None)
        {
            throw new FlagValueException(fault == NumberFault.OutOfRange ? "value out of range" : "parse error");
        }
    }

    private static void CheckUInt32(string text)
    {
        var fault = GoNumber.Parse(text, 0, out ulong value);
        if (fault == NumberFault.None && value > uint.MaxValue)
        {
            fault = NumberFault.OutOfRange;
        }

        if (fault != NumberFault.None)
        {
            throw new FlagValueException(GoNumber.Error("ParseUint", text, fault));
        }
    }
}
