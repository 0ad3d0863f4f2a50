using System.Text;
using System.Text.RegularExpressions;
using Netcd.Daemon.Flags;

namespace Netcd.Daemon.Tests.Flags;

/// <summary>Creates the tables of docs/reference/configuration.md from the flag table.</summary>
internal static partial class ConfigurationPage
{
    private const string Begin = "<!-- The tables are generated: run tools/make-configuration-page. -->\n";
    private const string End = "<!-- End of the generated tables. -->\n";

    /// <summary>Returns the page with current tables between its two marks.</summary>
    public static string Update(string page)
    {
        var begin = page.IndexOf(Begin, StringComparison.Ordinal);
        var end = page.IndexOf(End, StringComparison.Ordinal);
        Assert.True(begin >= 0 && end > begin, "docs/reference/configuration.md has lost the marks around its tables");
        return page[..(begin + Begin.Length)] + Tables() + page[end..];
    }

    private static string Tables()
    {
        var text = new StringBuilder();
        foreach (var section in FlagTable.All.GroupBy(flag => flag.Section))
        {
            text.Append("\n## ").Append(section.Key).Append("\n\n");
            text.Append("| flag, variable, key | type | default | description |\n| --- | --- | --- | --- |\n");
            foreach (var flag in section.Where(flag => flag.Kind != FlagKind.Ignored))
            {
                text.Append("| ").Append(Names(flag)).Append(" | ").Append(TypeOf(flag)).Append(" | ")
                    .Append(Code(flag.Default)).Append(" | ").Append(Describe(flag)).Append(" |\n");
            }

            var ignored = section.Where(flag => flag.Kind == FlagKind.Ignored).Select(flag => $"`--{flag.Name}`").ToList();
            if (ignored.Count > 0)
            {
                text.Append("\nThese flags are accepted and ignored: ").AppendJoin(", ", ignored).Append(".\n");
            }
        }

        return text.Append('\n').ToString();
    }

    private static string Names(FlagDefinition flag)
    {
        // This flag's variable is ignored with a warning.
        var variable = flag.Name == "version" ? "" : $"<br>`{flag.EnvironmentName}`";
        return $"`--{flag.Name}`{variable}" + (flag.ConfigKey.Length > 0 ? $"<br>`{flag.ConfigKey}:`" : "");
    }

    private static string TypeOf(FlagDefinition flag) => flag.Kind switch
    {
        FlagKind.Bool => "boolean",
        FlagKind.Duration => "duration",
        FlagKind.String => "text",
        FlagKind.Choice => string.Join(", ", flag.Choices.Select(Code)),
        FlagKind.UrlList => "URLs",
        FlagKind.UrlListOrAny => "URLs or `*`",
        FlagKind.StringList when ConfigFile.IsList(flag) => "list",
        FlagKind.StringList or FlagKind.FeatureGates => "text with commas",
        _ => "integer",
    };

    private static string Describe(FlagDefinition flag) =>
        flag.Obsolete.Length > 0 ? $"No effect: {flag.Obsolete}." : Quoted().Replace(flag.Help, "`${text}`");

    private static string Code(string text) => text.Length > 0 ? $"`{text}`" : "";

    // Values in quotation marks, and names of flags.
    [GeneratedRegex(
        @"(?<!\w)'(?<text>[^']+)'|(?<![\w-])(?<text>--[a-z][\w-]*(=\w+)*)",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Quoted();
}
