namespace Netcd.TestKit.Disk;

/// <summary>
/// A directory with the names that programs see, the synced names, and the pending changes between them. After a power
/// cut, any number of the first pending changes survive, in order, as in journaling file systems.
/// </summary>
internal sealed class SimDirectoryNode : SimNode
{
    private readonly SortedDictionary<string, SimNode> _synced;
    private readonly List<Action<SortedDictionary<string, SimNode>>> _pending = [];

    internal SimDirectoryNode()
        : this(new SortedDictionary<string, SimNode>(StringComparer.Ordinal))
    {
    }

    private SimDirectoryNode(SortedDictionary<string, SimNode> synced)
    {
        _synced = synced;
        Names = new SortedDictionary<string, SimNode>(synced, StringComparer.Ordinal);
    }

    internal SortedDictionary<string, SimNode> Names { get; }

    internal IReadOnlyDictionary<string, SimNode> SyncedNames => _synced;

    /// <summary>
    /// Makes one atomic change of names, which is sure to survive a power cut only after <see cref="Sync"/>.
    /// </summary>
    internal void Change(Action<SortedDictionary<string, SimNode>> change)
    {
        change(Names);
        _pending.Add(change);
    }

    internal void Sync()
    {
        foreach (var change in _pending)
        {
            change(_synced);
        }

        _pending.Clear();
    }

    protected override SimNode MakeSurvivor(CutChoice choice, Dictionary<SimNode, SimNode> survivors)
    {
        var names = new SortedDictionary<string, SimNode>(_synced, StringComparer.Ordinal);
        foreach (var change in _pending.Take(choice.Prefix(_pending.Count)))
        {
            change(names);
        }

        var left = new SortedDictionary<string, SimNode>(StringComparer.Ordinal);
        foreach (var (name, node) in names)
        {
            left[name] = node.AfterCut(choice, survivors);
        }

        return new SimDirectoryNode(left);
    }
}
