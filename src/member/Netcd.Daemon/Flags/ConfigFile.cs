using System.Globalization;
using System.Text;
using Netcd.Base;
using Netcd.Disk;
using Netcd.Yaml;

namespace Netcd.Daemon.Flags;

/// <summary>
/// Reads the YAML configuration file. Keys equal the flags' names, except for nested ones. Durations are integers in
/// nanoseconds. Unknown keys cause a warning, and the last of several equal keys counts. A value must have the type
/// that Go's decoder expects, or be empty, because templates write empty values. Source: etcd's server/embed/config.go.
/// </summary>
internal static class ConfigFile
{
    private static readonly UTF8Encoding Strict = new(
        encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private static readonly HashSet<string> Lists = new(StringComparer.Ordinal)
    {
        "log-outputs", "cipher-suites", "client-cert-allowed-hostname", "peer-cert-allowed-cn",
        "peer-cert-allowed-hostname", "discovery-endpoints",
    };

    /// <summary>
    /// Whether a flag is a YAML list in the file. The other lists are comma-separated text there too.
    /// </summary>
    public static bool IsList(FlagDefinition flag) => Lists.Contains(flag.Name);

    /// <summary>Reads a file into flag values.</summary>
    /// <param name="path">Path of the file.</param>
    /// <param name="notes">Receives a warning for each unknown key.</param>
    /// <exception cref="FlagValueException">The file or one of its values is invalid.</exception>
    public static FlagValues Read(string path, List<StartNote>? notes = null)
    {
        try
        {
            return Parse(Decode(File.ReadAllBytes(SystemPath.Of(path))), notes);
        }
        catch (ConfigUrlException problem)
        {
            throw new ConfigUrlException($"{path}: {problem.Message}");
        }
        catch (FlagValueException problem)
        {
            throw new FlagValueException($"{path}: {problem.Message}");
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new FlagValueException(FileErrors.TextOfRead(path, problem));
        }
    }

    internal static FlagValues Parse(string text, List<StartNote>? notes = null)
    {
        var values = new FlagValues();
        var root = Load(text);
        if (root.Kind is not (YamlKind.Object or YamlKind.Null))
        {
            throw ConfigFault.Expected(root, "", "a map of keys and values");
        }

        foreach (var flag in FlagTable.All)
        {
            var found = flag.ConfigKey.Length > 0
                ? Find(root, flag.ConfigKey) ?? ConfigKeys.FindOther(root, flag)
                : null;
            if (found is { Kind: not YamlKind.Null } node)
            {
                Set(values, flag, node);
                if (notes is not null && flag.Kind == FlagKind.Duration)
                {
                    ConfigKeys.CheckDuration(flag.ConfigKey, node, notes);
                }
            }
        }

        if (notes is not null)
        {
            ConfigKeys.Check(root, notes);
        }

        return values;
    }

    private static string Decode(byte[] file)
    {
        try
        {
            return SavedText.Decode(file, Strict);
        }
        catch (DecoderFallbackException problem)
        {
            var line = file.AsSpan(0, Math.Clamp(problem.Index, 0, file.Length)).Count((byte)'\n') + 1;
            throw new FlagValueException($"line {line}: the text is not UTF-8; save the file as UTF-8");
        }
    }

    private static YamlNode Load(string text)
    {
        try
        {
            return YamlReader.Read(text);
        }
        catch (YamlTextException problem)
        {
            throw new FlagValueException(YamlFault.Describe(problem, text));
        }
    }

    private static YamlNode? Find(YamlNode root, string key)
    {
        YamlNode? node = root;
        var name = new StringBuilder();
        foreach (var part in key.Split('.'))
        {
            if (node is not { Kind: YamlKind.Object })
            {
                return node is null or { Kind: YamlKind.Null }
                    ? null
                    : throw ConfigFault.Expected(node, name.ToString(), "a map of keys and values");
            }

            node = node.Find(part);
            name.Append(name.Length > 0 ? "." : "").Append(part);
        }

        return node;
    }

    private static void Set(FlagValues values, FlagDefinition flag, YamlNode node)
    {
        var text = TextOf(flag, node);
        if (text.Contains('\0', StringComparison.Ordinal))
        {
            throw new FlagValueException(ConfigFault.At(node, flag.ConfigKey, "the value contains a zero byte"));
        }

        // Like etcd, ignore empty values of these types and keys, and unknown values of v2-deprecation.
        var canBeEmpty = flag.Kind is FlagKind.UrlList or FlagKind.UrlListOrAny or FlagKind.Choice
            || flag.Name is "initial-cluster-state" or "log-outputs" or "auto-compaction-mode" or "proxy";
        if ((text.Length == 0 && canBeEmpty)
            || (flag.Name == "v2-deprecation" && !flag.Choices.Contains(text, StringComparer.Ordinal)))
        {
            return;
        }

        try
        {
            values.Set(flag, text);
        }
        catch (FlagValueException problem) when (flag.Kind is FlagKind.UrlList or FlagKind.UrlListOrAny)
        {
            throw new ConfigUrlException(ConfigFault.At(node, flag.ConfigKey, problem.Message));
        }
        catch (FlagValueException) when (node.Kind == YamlKind.Number)
        {
            throw ConfigFault.WrongType(node, flag, isList: false);
        }
        catch (FlagValueException) when (flag.Kind == FlagKind.Choice)
        {
            var words = string.Join(" or ", flag.Choices.Where(static word => word.Length > 0));
            var problem = $"expected {words}, found {GoText.Quote(text)}";
            throw new FlagValueException(ConfigFault.At(node, flag.ConfigKey, problem));
        }
        catch (FlagValueException problem)
        {
            throw new FlagValueException(ConfigFault.At(node, flag.ConfigKey, problem.Message));
        }
    }

    /// <summary>Converts a value to the flag's text. The value must have the flag's type.</summary>
    private static string TextOf(FlagDefinition flag, YamlNode node)
    {
        var wanted = flag.Kind switch
        {
            FlagKind.Bool => YamlKind.Bool,
            FlagKind.Int or FlagKind.Int64 or FlagKind.UInt or FlagKind.UInt32 or FlagKind.UInt64
                or FlagKind.Duration => YamlKind.Number,
            _ when IsList(flag) => YamlKind.Array,
            _ => YamlKind.String,
        };
        if (node.Kind != wanted)
        {
            throw ConfigFault.WrongType(node, flag, wanted == YamlKind.Array);
        }

        if (node.Kind == YamlKind.Array)
        {
            var bad = node.Items.FirstOrDefault(static item => item.Kind is not (YamlKind.String or YamlKind.Null));
            return bad is not null
                ? throw ConfigFault.Expected(bad, flag.ConfigKey, "text in the list")
                : string.Join(',', node.Items.Select(static item => item.Text));
        }

        if (flag.Kind != FlagKind.Duration)
        {
            return node.Text;
        }

        const NumberStyles Style = NumberStyles.AllowLeadingSign;
        return long.TryParse(node.Text, Style, CultureInfo.InvariantCulture, out var nanoseconds)
            ? GoDuration.FormatNanoseconds(nanoseconds)
            : throw ConfigFault.WrongType(node, flag, isList: false);
    }
}
