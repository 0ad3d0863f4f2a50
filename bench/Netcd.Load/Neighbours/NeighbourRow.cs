namespace Netcd.Load.Neighbours;

/// <summary>One way to be greedy.</summary>
/// <param name="Name">What the client does. <c>{0}</c> stands for the size.</param>
/// <param name="SizeMax">The documented limit, or a large size where there is none.</param>
/// <param name="Act">The greedy client. It throws at an unexpected outcome, and must be repeatable.</param>
internal sealed record NeighbourRow(string Name, int SizeMax, Action<Scene> Act)
{
    public string Title => (IsProxied ? "proxy: " : "") + string.Format(Name, SizeMax.ToString("n0"));

    public string[] Flags { get; init; } = [];

    public bool HasAuth { get; init; }

    /// <summary>Whether both clients go through a gRPC proxy, which is then the process that is measured.</summary>
    public bool IsProxied { get; init; }

    /// <summary>Whether the second client checks health on the port of <c>--listen-metrics-urls</c>.</summary>
    public bool HasMetricsPort { get; init; }

    /// <summary>Makes the state that the act needs. It is not measured.</summary>
    public Action<Scene>? Prepare { get; init; }

    /// <summary>Whether the act uses up its state, which is then prepared again for a repetition.</summary>
    public bool ConsumesState { get; init; }

    /// <summary>Returns the row, and the same through a proxy.</summary>
    public NeighbourRow[] AndProxied(int? sizeMax = null) =>
        [this, this with { IsProxied = true, SizeMax = sizeMax ?? SizeMax }];
}
