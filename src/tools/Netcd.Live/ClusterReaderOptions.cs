using Netcd.Client;

namespace Netcd.Live;

/// <summary>The settings of a <see cref="ClusterReader"/>.</summary>
public sealed record ClusterReaderOptions
{
    /// <summary>The time limit of each call.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Keys to ask for the store's revisions with, for a user who may read only some.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> ReadableKeys { get; init; } = [];

    /// <summary>Receives the warning that a history may be incomplete.</summary>
    public Action<string>? Warn { get; init; }

    /// <summary>Whether that warning is given for each history, instead of once.</summary>
    public bool RepeatsWarnings { get; init; }

    /// <summary>Whether reads take more and smaller pages, so that neither side needs much memory at once.</summary>
    public bool HasSmallPages { get; init; }

    /// <summary>Creates a client.</summary>
    public Func<EtcdClientOptions, Task<EtcdClient>> Connect { get; init; } =
        static options => Task.FromResult(new EtcdClient(options));
}
