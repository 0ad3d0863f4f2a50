using System.Text.RegularExpressions;

namespace Netcd.Conformance.Ctl;

/// <summary>
/// The commands that Go's etcdctl does not have. They are removed from lists of commands before a comparison, and
/// so is the line with netcd's version.
/// </summary>
internal static partial class AddedCommands
{
    public static readonly string[] Names =
        ["backup", "clients", "console", "diff", "doctor", "du", "edit", "history", "k8s", "member replace", "reclaim", "recover", "revert", "undelete"];

    /// <summary>The added commands that a help page or a list of completions has.</summary>
    public static IEnumerable<string> In(string list) =>
        Listed().Matches(list).Select(line => line.Groups["name"].Value).Distinct();

    public static string RemoveFrom(string list) => Listed().Replace(OwnVersion().Replace(OwnSections().Replace(list, ""), ""), "");

    /// <summary>Removes the additions from the help pages of Go's commands, and the tabs that align them.</summary>
    public static string WithoutAddedFlags(string page) =>
        page.Split(" - ")[0] is "NAME:\n\tmember" or "NAME:\n\tmember add" or "NAME:\n\tsnapshot save"
            ? AddedFlagOrTab().Replace(page, "")
            : page;

    /// <summary>Removes them from any output or error, if that is a help page or suggests commands.</summary>
    public static string RemoveFromAny(string text) =>
        text.Contains("\nCOMMANDS:\n", StringComparison.Ordinal)
            || text.Contains("\nDid you mean this?\n", StringComparison.Ordinal)
                ? RemoveFrom(text)
                : OwnVersion().Replace(OwnSections().Replace(text, ""), "");

    [GeneratedRegex(@"^ +--(?:no-clobber|promote|wait-timeout|yes)\W.*\n|^\treplace\t.*\n|(?<=\t)\t+", RegexOptions.Multiline)]
    private static partial Regex AddedFlagOrTab();

    [GeneratedRegex(@"^(?:NETCD|.+ \(netcd\)):\n(?:\t.*\n)+\n", RegexOptions.Multiline)]
    private static partial Regex OwnSections();

    [GeneratedRegex(@"(?<=^API version: .*\n)netcd version: .*\n", RegexOptions.Multiline)]
    private static partial Regex OwnVersion();

    [GeneratedRegex(@"^\t?(?<name>backup|clients|console|diff|doctor|du|edit|history|k8s|member replace|reclaim|recover|revert|undelete)(?: [a-z-]+)*(?:\t.*)?\n", RegexOptions.Multiline)]
    private static partial Regex Listed();
}
