using Netcd.Inspect.Cluster.Checking;
using Netcd.Inspect.Cluster.Columns;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Tour;

/// <summary>
/// Collects the data for the tour in one pass over all objects. Its memory does not grow with the cluster.
/// </summary>
public sealed class TourSummary(string prefix, KindTable kinds)
{
    private long _oldestRevision = long.MaxValue;

    public KindTotals Totals { get; } = new(prefix);

    /// <summary>The store, at the revision that was read.</summary>
    public required StoreSummary State { get; init; }

    /// <summary>The check of the same objects.</summary>
    public required ClusterCheck Check { get; init; }

    /// <summary>The objects below OpenShift's second prefix; null in other clusters.</summary>
    public (string Prefix, KindTotals Totals)? Second { get; init; }

    public LineList Nodes { get; } = new();

    public LineList Namespaces { get; } = new(shownMax: 8);

    public LineList Services { get; } = new();

    public LineList Volumes { get; } = new();

    /// <summary>The number of pods for each status that kubectl shows.</summary>
    public NameCounts PodStates { get; } = new();

    /// <summary>The number of containers that use each image.</summary>
    public NameCounts Images { get; } = new();

    public AllocatedRange? NodePorts { get; private set; }

    public AllocatedRange? ServiceAddresses { get; private set; }

    public long ReadableSecrets { get; private set; }

    public long EncryptedSecrets { get; private set; }

    /// <summary>The type, name and time of the object that was created first; null if no object has a time.</summary>
    public (string Name, DateTimeOffset Created)? Oldest { get; private set; }

    /// <summary>Reads all objects. A store is live if it is a running cluster.</summary>
    public static async Task<TourSummary> ReadAsync(
        ClusterRegistry registry, bool isLive, DateTimeOffset now, CancellationToken cancellation)
    {
        var state = await registry.Reader.GetStateAsync(cancellation);
        var parts = await registry.FixedPartsAsync(cancellation);
        var summary = new TourSummary(registry.Prefix, registry.Kinds)
        {
            State = state with { Revision = parts[0].Revision },
            Check = new ClusterCheck(parts[0], now, static _ => { }),
            Second = parts is [_, var second] ? (second.Prefix, new KindTotals(second.Prefix)) : null,
        };
        foreach (var part in parts)
        {
            await foreach (var key in part.ReadAllAsync(withValues: true, cancellation))
            {
                await summary.Check.AddAsync(part, key, space: "", cancellation);
                if (part == parts[0])
                {
                    summary.Add(key);
                }
                else
                {
                    summary.Second?.Totals.Add(key);
                }
            }
        }

        summary.Check.End(isLive && registry.Revision == 0, ClusterCheck.UsualPatience);
        return summary;
    }

    private void Add(StoredKey key)
    {
        if (Totals.Add(key) is not { } place)
        {
            return;
        }

        if (key.CreateRevision < _oldestRevision
            && ObjectReader.ReadHeader(key.Readable, kinds)?.Created is { } created)
        {
            _oldestRevision = key.CreateRevision;
            Oldest = ($"{KindTotals.NameOf(place)}/{place.Name}", created);
        }

        if (place.Group.Length == 0)
        {
            Add(place, key);
        }
    }

    private void Add(RegistryPlace place, StoredKey key)
    {
        switch (place.Resource)
        {
            case "namespaces":
                Namespaces.Add(() => [place.Name]);
                break;
            case "nodes":
                Nodes.Add(() => Node(place.Name, Read(key)));
                break;
            case "pods":
                AddPod(Read(key));
                break;
            case "services":
                Services.Add(() => Service(place, Read(key)));
                break;
            case "persistentvolumes":
                Volumes.Add(() => Volume(place.Name, Read(key)));
                break;
            case "secrets":
                var isEncrypted = ObjectReader.ReadHeader(key.Value, kinds)?.Encryption is not null;
                EncryptedSecrets += isEncrypted ? 1 : 0;
                ReadableSecrets += isEncrypted ? 0 : 1;
                break;
            case "ranges" when place.Name == "servicenodeports":
                NodePorts = AllocatedRange.Read(Read(key));
                break;
            case "ranges" when place.Name == "serviceips":
                ServiceAddresses = AllocatedRange.Read(Read(key));
                break;
            default:
                break;
        }
    }

    private ObjectPart Read(StoredKey key) => new(ObjectReader.Read(key.Readable, kinds)?.Content);

    private void AddPod(ObjectPart pod)
    {
        PodStates.Add(pod.Exists ? PodState.Of(pod).Reason : "unreadable");
        foreach (var container in pod["spec"]["containers"].Items)
        {
            Images.Add(container["image"].Text);
        }
    }

    private static string[] Node(string name, ObjectPart node) =>
    [
        name, ClusterColumns.NodeStatus(node), node["status"]["nodeInfo"]["kubeletVersion"].TextOr(Age.Unknown),
        ClusterColumns.NodeAddress(node, "InternalIP"),
    ];

    private static string[] Service(RegistryPlace place, ObjectPart service) =>
    [
        $"{place.Namespace}/{place.Name}", service["spec"]["type"].TextOr(Age.Unknown),
        service["spec"]["clusterIP"].TextOr(CellText.None), NetworkColumns.Ports(service),
    ];

    private static string[] Volume(string name, ObjectPart volume)
    {
        var claim = volume["spec"]["claimRef"];
        return
        [
            name, volume["spec"]["capacity"]["storage"].TextOr("0"), volume["status"]["phase"].TextOr(Age.Unknown),
            claim.Exists ? $"{claim["namespace"].Text}/{claim["name"].Text}" : CellText.None,
        ];
    }
}
