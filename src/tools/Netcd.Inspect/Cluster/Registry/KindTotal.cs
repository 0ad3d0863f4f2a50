namespace Netcd.Inspect.Cluster.Registry;

/// <summary>Totals of the objects of one resource.</summary>
public sealed class KindTotal(string name)
{
    /// <summary>The resource's name, with its group if the key contains the group.</summary>
    public string Name { get; } = name;

    public long Objects { get; private set; }

    /// <summary>The bytes of all keys and values, without earlier revisions.</summary>
    public long Bytes { get; private set; }

    public void Add(long bytes)
    {
        Objects++;
        Bytes += bytes;
    }
}
