using System.Text;
using Netcd.Base.GoSyntax;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Checking;

/// <summary>Checks the objects that it is given one by one, and passes each problem on.</summary>
/// <param name="main">The API server's own prefix, at a fixed revision.</param>
/// <param name="now">The present time.</param>
/// <param name="report">Receives the problems.</param>
public sealed class ClusterCheck(ClusterRegistry main, DateTimeOffset now, Action<ObjectProblem> report)
{
    /// <summary>How long a deletion may take by default.</summary>
    public static readonly TimeSpan UsualPatience = TimeSpan.FromMinutes(5);

    private readonly PendingDeletions _deletions = new();
    private readonly Dictionary<string, long> _counts = new(StringComparer.Ordinal);
    private OrphanSearch? _orphans;

    public long Objects { get; private set; }

    /// <summary>The number of objects whose content could not be checked.</summary>
    public long Encrypted { get; private set; }

    /// <summary>The number of deletions that have not taken too long yet.</summary>
    public long RecentDeletions => _deletions.Count - CountOf(ObjectProblem.Stuck);

    public bool HasProblems => _counts.Count > 0;

    /// <summary>The number of problems of each kind, as text.</summary>
    public string Summary =>
        string.Join(", ", ObjectProblem.Kinds.Where(_counts.ContainsKey).Select(kind => $"{_counts[kind]} {kind}"));

    /// <summary>Checks all objects of a namespace, or of the cluster if it is empty.</summary>
    public static async Task<ClusterCheck> RunAsync(
        ClusterRegistry registry, string space, (DateTimeOffset Now, bool IsLive) time, TimeSpan patience,
        Action<ObjectProblem> report, CancellationToken cancellation)
    {
        var parts = await registry.FixedPartsAsync(cancellation);
        var check = new ClusterCheck(parts[0], time.Now, report);
        foreach (var part in parts)
        {
            await foreach (var key in part.ReadAllAsync(withValues: true, cancellation))
            {
                await check.AddAsync(part, key, space, cancellation);
            }
        }

        if (check.Objects == 0)
        {
            throw new StoreReadException(
                $"no Kubernetes objects found in {registry.Reader.Name} below {registry.Prefix}/"
                + (space.Length > 0 ? $" in the namespace {GoText.Quote(space)}" : ""));
        }

        // Each checked value that cannot be decrypted has been reported. Those of other namespaces do not matter.
        (registry.Reader as DecryptingReader)?.ForgetFailures();
        check.End(time.IsLive && registry.Revision == 0, patience);
        return check;
    }

    public long CountOf(string kind) => _counts.GetValueOrDefault(kind);

    /// <param name="part">The prefix that the key is in.</param>
    /// <param name="key">The key, with its value.</param>
    /// <param name="space">The namespace to check; empty for all. Other objects only tell the time.</param>
    /// <param name="cancellation">Stops reading.</param>
    internal async Task AddAsync(ClusterRegistry part, StoredKey key, string space, CancellationToken cancellation)
    {
        var text = Encoding.UTF8.GetString(key.Key.Span);
        if (!RegistryKey.TryParse(text, part.Prefix, out var place))
        {
            return;
        }

        var stored = ObjectReader.Read(key.Readable, part.Kinds);
        var content = new ObjectPart(stored?.Content);
        _deletions.NoteTimes(content, now);
        if (space.Length > 0 && place.Namespace != space && !(place.Resource == "namespaces" && place.Name == space))
        {
            return;
        }

        Objects++;
        var problem = new ObjectProblem(
            ObjectProblem.Undecodable, text, place.Namespace, $"{KindTotals.NameOf(place)}/{place.Name}", "");
        if (key.DecryptionProblem is { } reason)
        {
            Report(problem with { Kind = ObjectProblem.Undecryptable, Detail = reason });
            return;
        }

        Encrypted += stored?.Encryption is null ? 0 : 1;
        if (await part.FindDamageAsync(key, cancellation) is { } damage)
        {
            Report(problem with { Detail = damage });
            return;
        }

        if (_orphans is null)
        {
            _orphans = new OrphanSearch(main);
            await _orphans.LoadAsync(cancellation);
        }

        // The owners of an object that is being deleted are usually gone already.
        var isMarked = _deletions.Add(content, problem with { Kind = ObjectProblem.Stuck });
        if (await _orphans.FindAsync(place, content, withOwners: !isMarked, cancellation) is { } lack)
        {
            Report(problem with { Kind = ObjectProblem.Orphaned, Detail = lack });
        }
    }

    /// <summary>Reports the stuck deletions, which depend on the times in all objects.</summary>
    /// <param name="isPresent">Whether the objects are those of a running cluster, and not of a past moment.</param>
    /// <param name="patience">How long a deletion may take.</param>
    internal void End(bool isPresent, TimeSpan patience)
    {
        foreach (var problem in _deletions.Stuck(isPresent ? now : null, patience))
        {
            Report(problem);
        }
    }

    private void Report(ObjectProblem problem)
    {
        _counts[problem.Kind] = CountOf(problem.Kind) + 1;
        report(problem);
    }
}
