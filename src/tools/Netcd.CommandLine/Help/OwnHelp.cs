namespace Netcd.CommandLine.Help;

/// <summary>
/// The help for the commands that netcd adds to a tool of etcd. Scripts parse the help of etcd's own commands, so that
/// stays as in Go, and the added ones are listed after it. <c>HelpExampleTests</c> runs every example.
/// </summary>
/// <param name="note">The lines before the groups.</param>
/// <param name="groups">The groups in the order of the page.</param>
public sealed class OwnHelp(string note, params HelpGroup[] groups)
{
    public static OwnHelp None { get; } = new("");

    public string Note => note;

    /// <summary>The flags that netcd adds to every command, each with a tab before its description.</summary>
    public IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>Whether netcd has added the command, or all commands below it.</summary>
    public bool IsOwn(Command command) => command.Run is null
        ? command.Children is [_, ..] children && children.All(IsOwn)
        : ExampleLines(command).Any();

    public IEnumerable<string> ExampleLines(Command command) =>
        from example in groups.SelectMany(static one => one.Examples)
        where command.Path == $"{command.Root.Name} {example.Command}"
        from line in new[] { $"# {example.Purpose}", example.Line }
        select line;

    /// <summary>Returns the groups for a page, each with the names and summaries of its commands.</summary>
    public IEnumerable<IGrouping<string, (string Name, string Summary)>> GroupsOf(Command page) =>
        from one in page.Parent is null ? groups : []
        from name in one.Examples.Select(static example => example.Command).Distinct(StringComparer.Ordinal)
        let command = name.Split(' ').Aggregate((Command?)page, static (parent, word) => parent?.Child(word))
        where command is not null
        group (name, command.Summary) by one.Title;
}
