namespace Netcd.CommandLine.Tests;

public sealed class SubcommandsTests
{
    private readonly List<string> _created = [];

    [Fact]
    public void A_full_name_creates_only_its_command()
    {
        var root = Tree();
        var found = CommandSearch.Find(root, ["put", "key"], out _);
        Assert.Equal("tool put", found?.Command.Path);
        Assert.Equal(["put"], _created);
    }

    [Fact]
    public void An_abbreviation_sees_all_commands_and_each_is_created_once()
    {
        var root = Tree();
        Assert.Same(root.Child("get"), CommandSearch.Find(root, ["g"], out _)?.Command);
        Assert.Null(CommandSearch.Find(root, ["pu"], out _));
        Assert.Equal(["get", "purge", "put"], root.Children.Select(static child => child.Name));
        Assert.Equal(["put", "get", "purge"], root.ChildrenAsAdded.Select(static child => child.Name));
        Assert.Equal(["get", "put", "purge"], _created);
    }

    private Command Tree()
    {
        var root = new Command("tool", "A tool");
        foreach (var name in new[] { "put", "get", "purge" })
        {
            root.Add(name, () =>
            {
                _created.Add(name);
                return new Command(name, "A command");
            });
        }

        return root;
    }
}
