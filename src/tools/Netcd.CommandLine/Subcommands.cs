using Netcd.Base;

namespace Netcd.CommandLine;

/// <summary>
/// The children of a command. Some are created only when they are needed, so that a start does not pay for the commands
/// that it does not run.
/// </summary>
internal sealed class Subcommands(Command parent)
{
    private readonly List<Entry> _entries = [];

    public IReadOnlyList<Command> AsAdded => [.. _entries.Select(Created)];

    public void Add(string name, Func<Command> create)
    {
        Invariant.Check(IndexOf(name) < 0, $"there are two commands named {name}");
        _entries.Add(new Entry(name, create));
    }

    public Command? Find(string name) => IndexOf(name) is >= 0 and var index ? Created(_entries[index]) : null;

    private int IndexOf(string name) => _entries.FindIndex(entry => entry.Name == name);

    private Command Created(Entry entry)
    {
        if (entry.Command is null)
        {
            entry.Command = entry.Create();
            entry.Command.Parent = parent;
            Invariant.Check(entry.Command.Name == entry.Name, $"{entry.Command.Name} was added as {entry.Name}");
        }

        return entry.Command;
    }

    private sealed record Entry(string Name, Func<Command> Create)
    {
        public Command? Command { get; set; }
    }
}
