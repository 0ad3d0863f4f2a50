using System.Text;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine.Flags;

namespace Netcd.CommandLine.Help;

/// <summary>Formats the usage of a command in cobra's default layout, with pflag's table of flags.</summary>
public static class CobraPage
{
    private const int NameColumnsMin = 11;

    /// <param name="command">The command.</param>
    /// <param name="own">Adds descriptions, examples and groups of netcd's commands; null for none.</param>
    public static string Of(Command command, OwnHelp? own = null)
    {
        own ??= OwnHelp.None;
        var page = new StringBuilder();
        if (own.IsOwn(command))
        {
            page.Append($"{command.Summary}.\n\n{command.Description}".TrimEnd()).Append("\n\n");
        }

        page.Append("Usage:");
        var hasCommands = command.Children.Any(child => child.IsAvailable);
        if (command.Run is not null)
        {
            page.Append("\n  ").Append(command.UsageLine);
        }

        if (hasCommands)
        {
            page.Append("\n  ").Append(command.Path).Append(" [command]");
            var listed = command.Children.Where(child => command.Parent is not null || !own.IsOwn(child)).ToList();
            AppendCommands(
                page,
                "Available Commands",
                listed.Max(child => child.Name.Length),
                listed.Where(child => child.IsAvailable || child.Name == BuiltInCommands.HelpName)
                    .Select(child => (child.Name, child.Summary)));
        }

        if (command.Parent is null && own.Note.Length > 0)
        {
            page.Append("\n\nnetcd:\n  ").Append(own.Note.ReplaceLineEndings("\n  "));
        }

        foreach (var group in own.GroupsOf(command))
        {
            AppendCommands(page, $"{group.Key} (netcd)", group.Max(one => one.Name.Length), group);
        }

        if (own.ExampleLines(command).Any())
        {
            page.Append("\n\nExamples:\n  ").AppendJoin("\n  ", own.ExampleLines(command));
        }

        AppendFlags(page, "Flags", command.LocalFlags());
        AppendFlags(page, "Global Flags", command.InheritedFlags());
        if (hasCommands)
        {
            page.Append("\n\nUse \"").Append(command.Path)
                .Append(" [command] --help\" for more information about a command.");
        }

        return page.Append('\n').ToString();
    }

    /// <summary>Formats one or more flags. A line break precedes each of them.</summary>
    public static string Table(IEnumerable<Flag> flags)
    {
        var lines = flags.Select(Describe).ToList();
        var columns = lines.Max(line => line.Name.Length);
        return string.Concat(lines.Select(line => $"\n{line.Name.PadRight(columns)}   {line.Usage}".TrimEnd()));
    }

    private static void AppendCommands(
        StringBuilder page, string title, int columns, IEnumerable<(string Name, string Summary)> commands) =>
        page.Append("\n\n").Append(title).Append(":\n  ").AppendJoin(
            "\n  ", commands.Select(one => $"{one.Name.PadRight(Math.Max(NameColumnsMin, columns))} {one.Summary}"));

    private static void AppendFlags(StringBuilder page, string title, FlagSet flags)
    {
        if (flags.Shown.Any())
        {
            page.Append("\n\n").Append(title).Append(':').Append(Table(flags.Shown));
        }
    }

    private static (string Name, string Usage) Describe(Flag flag)
    {
        var name = flag.Shorthand == '\0' ? $"      --{flag.Name}" : $"  -{flag.Shorthand}, --{flag.Name}";
        var placeholder = Placeholder(flag, out var usage);
        name = placeholder.Length == 0 ? name : $"{name} {placeholder}";
        if (!IsZero(flag))
        {
            var value = flag.Value.TypeName == "string" ? GoText.Quote(flag.DefaultText) : flag.DefaultText;
            usage = $"{usage} (default {value})";
        }

        return (name, usage);
    }

    // The name for the value: a word in backquotes in the usage text, or otherwise the type.
    private static string Placeholder(Flag flag, out string usage)
    {
        var parts = flag.Usage.Split('`', 3);
        if (parts.Length == 3)
        {
            usage = string.Concat(parts);
            return parts[1];
        }

        usage = flag.Usage;
        return flag.Value.TypeName switch
        {
            "bool" => "",
            "int64" => "int",
            "uint64" => "uint",
            "stringSlice" => "strings",
            var other => other,
        };
    }

    private static bool IsZero(Flag flag) => flag.Value.TypeName == "string"
        ? flag.DefaultText.Length == 0
        : flag.DefaultText is "" or "0" or "false" or "0s" or "[]";
}
