using System.Text.Json.Nodes;

namespace Netcd.Setup.Nodes;

/// <summary>The flags of a member, from its command line, its variables or its configuration file.</summary>
public sealed class MemberFlags
{
    private const string ConfigFile = "config-file";

    private readonly Dictionary<string, string> _flags;
    private readonly ProgramStart _start;

    private MemberFlags(Dictionary<string, string> flags, ProgramStart start) => (_flags, _start) = (flags, start);

    /// <summary>The file of <c>--config-file</c>; empty for none.</summary>
    public string ConfigurationFile { get; private init; } = "";

    /// <summary>The user that the member's unit names; empty for none.</summary>
    public string User => _start.User;

    /// <inheritdoc cref="ProgramStart.UnitFiles"/>
    public IReadOnlyList<string> UnitFiles => _start.UnitFiles;

    internal ProgramStart Start => _start;

    /// <summary>Returns the value of a flag; empty if it is not set.</summary>
    public string this[string flag] => _flags.GetValueOrDefault(flag, "");

    /// <summary>Returns the path in a flag, as this program finds the file; empty if the flag is not set.</summary>
    public string PathOf(string flag) => Locate(this[flag]);

    /// <summary>The files among its <c>--log-outputs</c>.</summary>
    public IEnumerable<string> LogFiles => this["log-outputs"].Split(',', StringSplitOptions.TrimEntries)
        .Where(static one => one is not ("" or "default" or "stdout" or "stderr" or "systemd/journal")).Select(Locate);

    /// <summary>Returns the URLs in a flag, without those of Unix sockets.</summary>
    public IReadOnlyList<Uri> UrlsOf(string flag, string otherwise = "") =>
    [
        .. (this[flag] is { Length: > 0 } list ? list : otherwise).Split(',', StringSplitOptions.TrimEntries)
            .Select(static one => one[(one.IndexOf('=', StringComparison.Ordinal) + 1)..])
            .Select(static one => Uri.TryCreate(one, UriKind.Absolute, out var url) ? url : null)
            .OfType<Uri>().Where(static url => url.Scheme is "http" or "https"),
    ];

    /// <summary>Reads the flags by etcd's rules: with a configuration file, nothing else counts.</summary>
    internal static MemberFlags Read(ProgramStart start, NodeFiles files)
    {
        const string Prefix = "ETCD_";
        var flags = start.Flags();
        foreach (var (name, value) in start.Variables.Where(static one =>
            one.Key.StartsWith(Prefix, StringComparison.Ordinal) && one.Value.Length > 0))
        {
            flags.TryAdd(name[Prefix.Length..].Replace('_', '-').ToLowerInvariant(), value);
        }

        if (start.Locate(flags.GetValueOrDefault(ConfigFile, "")) is not { Length: > 0 } path)
        {
            return new MemberFlags(flags, start);
        }

        var text = files.ReadText(path) ?? throw new NodeException($"the member's --{ConfigFile} {path} is missing");
        return new MemberFlags(Flatten(YamlPart.Read(path, text)), start) { ConfigurationFile = path };
    }

    internal string Locate(string path) => _start.Locate(path);

    /// <summary>Returns the path in a variable that stands beside those of the member.</summary>
    internal string PathInVariable(string name) => Locate(_start.Variables.GetValueOrDefault(name, ""));

    private static Dictionary<string, string> Flatten(YamlPart file)
    {
        IEnumerable<(string, string)> Of(YamlPart section, string prefix) => section.Members
            .Where(static one => one.Value.Node is JsonValue or JsonArray)
            .Select(one => (prefix + one.Key, one.Value.Node is JsonValue
                ? one.Value.Text
                : string.Join(',', one.Value.Items.Select(static item => item.Text))));
        var flags = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in Of(file, "").Concat(Of(file["client-transport-security"], ""))
            .Concat(Of(file["peer-transport-security"], "peer-")))
        {
            flags[name] = value;
        }

        return flags;
    }
}
