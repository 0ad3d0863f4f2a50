using System.Text;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine.Flags;

namespace Netcd.CommandLine.Help;

/// <summary>Formats the help page of a command in the layout of etcd's tools (pkg/cobrautl/help.go).</summary>
public static class EtcdPage
{
    /// <param name="command">The command.</param>
    /// <param name="version">The version for the page of a group.</param>
    /// <param name="own">The help for netcd's additions.</param>
    /// <param name="isAsked">False for the page that follows an error, which must equal Go's.</param>
    public static string Of(Command command, ProgramVersion version, OwnHelp? own = null, bool isAsked = true)
    {
        own ??= OwnHelp.None;
        var page = new StringBuilder();
        var isRoot = command.Parent is null;
        Section(page, "NAME", $"{(isRoot ? command.Name : NameBelow(command, command.Root))} - {command.Summary}");
        page.Append('\n');
        Section(page, "USAGE", command.UsageLine);
        if (isRoot)
        {
            page.Append('\n');
            Section(page, "VERSION", version.Version);
        }

        if (command.Children.Count > 0)
        {
            page.Append('\n');
            Section(page, "API VERSION", version.ApiVersion);
            page.Append("\n\nCOMMANDS:\n");
            AppendCommands(page, command, command, isRoot ? own : OwnHelp.None);
        }

        AppendLines(page, "NETCD", isRoot && own.Note.Length > 0 ? own.Note.Split('\n') : []);
        foreach (var group in own.GroupsOf(command))
        {
            string[] lines = [.. group.Select(static one => $"{one.Name}\t{one.Summary}")];
            AppendLines(page, $"{group.Key.ToUpperInvariant()} (netcd)", lines);
        }

        var description = command.Description.Trim('\n', '\t', ' ');
        AppendLines(page, "DESCRIPTION", description.Length > 0 ? description.Split('\n') : []);
        AppendLines(page, "EXAMPLES", [.. own.ExampleLines(command)]);
        AppendFlags(page, "OPTIONS", command.LocalFlags());
        AppendFlags(page, "GLOBAL OPTIONS", command.InheritedFlags());
        AppendLines(page, "GLOBAL OPTIONS (netcd)", isAsked ? [.. own.Options] : []);
        return TabWriter.Align(page.Append('\n').ToString());
    }

    private static void Section(StringBuilder page, string title, string line) =>
        page.Append(title).Append(":\n\t").Append(line).Append('\n');

    private static void AppendLines(StringBuilder page, string title, string[] lines)
    {
        if (lines.Length > 0)
        {
            Section(page.Append('\n'), title, string.Join("\n\t", lines));
        }
    }

    private static string NameBelow(Command command, Command start) =>
        command.Parent is null || command.Parent == start
            ? command.Name
            : $"{NameBelow(command.Parent, start)} {command.Name}";

    private static void AppendCommands(StringBuilder page, Command command, Command start, OwnHelp leftOut)
    {
        foreach (var child in command.Children)
        {
            // For a group, list its subcommands. If a command has subcommands, list the command itself as well.
            if (child.Run is not null && !child.IsHidden && !leftOut.IsOwn(child))
            {
                page.Append('\t').Append(NameBelow(child, start)).Append('\t').Append(child.Summary).Append('\n');
            }

            AppendCommands(page, child, start, leftOut);
        }
    }

    private static void AppendFlags(StringBuilder page, string title, FlagSet flags)
    {
        if (!flags.Shown.Any())
        {
            return;
        }

        page.Append('\n').Append(title).Append(":\n");
        foreach (var flag in flags.Shown)
        {
            page.Append(flag.Shorthand == '\0' ? "      --" : $"  -{flag.Shorthand}, --").Append(flag.Name);
            var value = flag.Value.TypeName == "string" ? GoText.Quote(flag.DefaultText) : flag.DefaultText;
            page.Append(flag.Value.ImpliedText.Length > 0 ? $"[={value}]" : $"={value}");
            page.Append('\t').Append(flag.Usage).Append('\n');
        }
    }
}
