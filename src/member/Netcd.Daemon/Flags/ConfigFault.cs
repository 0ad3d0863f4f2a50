using System.Globalization;
using Netcd.Yaml;

namespace Netcd.Daemon.Flags;

/// <summary>Errors about values in the configuration file, with the line, the key and the expected type.</summary>
internal static class ConfigFault
{
    /// <summary>Returns the error message for a value.</summary>
    public static string At(YamlNode node, string key, string problem) =>
        $"line {node.Line}: {(key.Length > 0 ? $"{key}: " : "")}{problem}";

    /// <summary>Creates the error for a value whose type does not match the flag.</summary>
    public static FlagValueException WrongType(YamlNode node, FlagDefinition flag, bool isList)
    {
        if (isList)
        {
            var asList = node.Kind == YamlKind.String ? $"; write [{node.Text}]" : "";
            return Expected(node, flag.ConfigKey, "a list", asList);
        }

        var wanted = flag.Kind switch
        {
            FlagKind.Bool => "true or false",
            FlagKind.Duration => "a number of nanoseconds",
            FlagKind.Int or FlagKind.Int64 => "a whole number",
            FlagKind.UInt or FlagKind.UInt64 => "a whole number, 0 or more",
            FlagKind.UInt32 => $"a whole number from 0 to {uint.MaxValue}",
            _ => "text",
        };
        return wanted == "text"
            ? Expected(node, flag.ConfigKey, wanted, AdviceOnText(node))
            : Expected(node, flag.ConfigKey, wanted, AdviceOnNumber(node, flag.Kind), isShown: true);
    }

    /// <summary>Creates the error for a value of an unexpected type.</summary>
    /// <param name="node">The value.</param>
    /// <param name="key">Its key; empty for the whole file.</param>
    /// <param name="wanted">The expected type, with its article.</param>
    /// <param name="advice">What to do, from the semicolon on.</param>
    /// <param name="isShown">Whether the message may contain the value: where text belongs, it may be a secret.</param>
    public static FlagValueException Expected(
        YamlNode node, string key, string wanted, string advice = "", bool isShown = false)
    {
        var found = node.Kind switch
        {
            YamlKind.Array => "a list",
            YamlKind.Object => "a map",
            _ when isShown => node.Kind == YamlKind.String ? GoText.Quote(node.Text) : node.Text,
            YamlKind.Bool => "true or false",
            YamlKind.Number => "a number",
            _ => "text",
        };
        return new(At(node, key, $"expected {wanted}, found {found}{advice}"));
    }

    private static string AdviceOnText(YamlNode node) => node.Kind switch
    {
        YamlKind.Number or YamlKind.Bool => "; put it in quotes",
        YamlKind.Array => "; write one text with commas between the values",
        _ => "",
    };

    private static string AdviceOnNumber(YamlNode node, FlagKind kind)
    {
        if (node.Kind != YamlKind.String)
        {
            return "";
        }

        if (kind == FlagKind.Duration && GoDuration.TryParse(node.Text, out var duration) && duration != TimeSpan.Zero)
        {
            var nanoseconds = duration.Ticks * (decimal)TimeSpan.NanosecondsPerTick;
            return string.Create(CultureInfo.InvariantCulture, $"; write {nanoseconds:0}");
        }

        var isValue = kind == FlagKind.Bool
            ? GoBool.TryParse(node.Text, out _)
            : GoNumber.TryParseInt64(node.Text, 0, out _, out _);
        return isValue ? "; remove the quotes" : "";
    }
}
