using Netcd.CommandLine.Flags;

namespace Netcd.CommandLine;

/// <summary>
/// A command in a tree of commands, modeled on Go's cobra. The texts that users see (names, usage lines, errors) are
/// cobra's, because scripts depend on them.
/// </summary>
public sealed class Command
{
    private readonly Subcommands _children;

    /// <param name="use">The usage line without the names of the parents. Its first word is the command's name.</param>
    /// <param name="summary">One line for the lists of commands.</param>
    public Command(string use, string summary)
    {
        Use = use;
        Summary = summary;
        Name = use.Split(' ', 2)[0];
        _children = new Subcommands(this);
    }

    public string Use { get; }

    public string Name { get; }

    public string Summary { get; }

    /// <summary>The longer text of the help page; empty for none.</summary>
    public string Description { get; init; } = "";

    /// <summary>A second name, for example of the hidden command that completion scripts call.</summary>
    public string Alias { get; init; } = "";

    public bool IsHidden { get; set; }

    /// <summary>
    /// Whether Go etcd's tools lack the command. An abbreviation then selects it only if it matches no other command,
    /// so that abbreviations in existing scripts keep their meaning.
    /// </summary>
    public bool IsAddition { get; init; }

    /// <summary>The exit code for a wrong flag or argument. It differs if 1 is one of the command's results.</summary>
    public int UsageExitCode { get; init; } = ExitCodes.Error;

    /// <summary>Whether everything after the name is passed to the command, including flags.</summary>
    public bool TakesRawArguments { get; init; }

    public bool HidesFlagsInUsageLine { get; init; }

    public ArgumentRule Arguments { get; init; } = ArgumentRule.Any;

    /// <summary>The command's code; null if the command only groups its children.</summary>
    public Func<Invocation, Task>? Run { get; init; }

    /// <summary>Returns candidates for the next argument. If null, the shell completes file names.</summary>
    public Func<Invocation, string, IEnumerable<string>>? Complete { get; init; }

    /// <summary>The flags of this command only.</summary>
    public FlagSet Flags { get; } = new();

    /// <summary>The flags of this command and all its descendants.</summary>
    public FlagSet PersistentFlags { get; } = new();

    public Command? Parent { get; internal set; }

    public Command Root => Parent?.Root ?? this;

    /// <summary>The subcommands, sorted by name.</summary>
    public IReadOnlyList<Command> Children =>
        [.. _children.AsAdded.OrderBy(static child => child.Name, StringComparer.Ordinal)];

    /// <summary>
    /// The subcommands in the order in which they were added, which is the order of cobra's suggestions.
    /// </summary>
    public IReadOnlyList<Command> ChildrenAsAdded => _children.AsAdded;

    public string Path => Parent is null ? Name : $"{Parent.Path} {Name}";

    public string UsageLine
    {
        get
        {
            var line = Parent is null ? Use : $"{Parent.Path} {Use}";
            var isWhole = HidesFlagsInUsageLine || line.Contains("[flags]", StringComparison.Ordinal);
            return isWhole ? line : line + " [flags]";
        }
    }

    /// <summary>Whether completions and suggestions include the command.</summary>
    public bool IsAvailable =>
        !IsHidden && Name != BuiltInCommands.HelpName
        && (Run is not null || Children.Any(child => child.IsAvailable));

    public Command Add(params ReadOnlySpan<Command> children)
    {
        foreach (var child in children)
        {
            child.Parent = this;
            _children.Add(child.Name, () => child);
        }

        return this;
    }

    /// <summary>Adds a child that is created when it is first needed.</summary>
    public Command Add(string name, Func<Command> create)
    {
        _children.Add(name, create);
        return this;
    }

    /// <summary>Returns the child with exactly this name, without creating the others.</summary>
    public Command? Child(string name) => _children.Find(name);

    /// <summary>
    /// Returns all flags that the command accepts: its own, and the persistent ones of its ancestors.
    /// </summary>
    public FlagSet AllFlags()
    {
        var all = LocalFlags();
        for (var parent = Parent; parent is not null; parent = parent.Parent)
        {
            all.AddMissing(parent.PersistentFlags);
        }

        return all;
    }

    public FlagSet LocalFlags()
    {
        var local = new FlagSet();
        local.AddMissing(Flags);
        local.AddMissing(PersistentFlags);
        return local;
    }

    public FlagSet InheritedFlags()
    {
        var inherited = new FlagSet();
        for (var parent = Parent; parent is not null; parent = parent.Parent)
        {
            inherited.AddMissing(parent.PersistentFlags);
        }

        foreach (var flag in LocalFlags().Sorted)
        {
            inherited.Remove(flag.Name);
        }

        return inherited;
    }

    /// <summary>Adds --help, which every command has when it runs or shows its help.</summary>
    internal void AddHelpFlag()
    {
        if (AllFlags().Find("help") is null)
        {
            Flags.Bool("help", false, $"help for {Name}", 'h');
        }
    }
}
