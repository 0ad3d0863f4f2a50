using System.Text;
using Netcd.Base;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Audit;

/// <summary>
/// Finds plain values of secrets and config maps other than the current ones: in older revisions, and anywhere in the
/// bytes of the store's files.
/// </summary>
/// <param name="registry">The objects.</param>
/// <param name="space">The namespace; empty for all.</param>
/// <param name="entriesOf">Returns the entries to show for an object's content.</param>
public sealed class OlderCopies(
    ClusterRegistry registry, string space, Func<ObjectPart, IEnumerable<string>> entriesOf)
{
    private const int BufferBytes = 4 * PlainCopy.BytesMax;
    private const int EntriesMax = 100;
    private const int DamagedMax = 100;

    // Hashes of the values that need no further mention: the current ones, and those in older revisions.
    private readonly HashSet<long> _current = [];
    private readonly HashSet<long> _older = [];

    // The end of a damaged value cannot be found in a file, so these are recognized by their bytes.
    private readonly List<PlainCopy> _damaged = [];

    private readonly Dictionary<(bool IsSecret, string Namespace, string Name), CopiedObject> _objects = [];

    /// <summary>Whether config maps count. Their old values matter only where they are meant to be encrypted.</summary>
    public bool WithConfigMaps { get; internal set; }

    /// <summary>The kinds of files that were searched.</summary>
    public HashSet<RawFileRole> Searched { get; } = [];

    /// <summary>Why files could not be searched.</summary>
    public List<string> Failures { get; } = [];

    public IEnumerable<CopiedObject> Found => _objects.Values.OrderByDescending(static one => one.IsSecret)
        .ThenBy(static one => one.Namespace, StringComparer.Ordinal)
        .ThenBy(static one => one.Name, StringComparer.Ordinal);

    internal void AddCurrent(StoredKey key) => _current.Add(CopyOf(key, isSecret: true).Hash);

    /// <summary>Searches all revisions that the store has. Call it after <see cref="AddCurrent"/>.</summary>
    public async Task SearchHistoryAsync(CancellationToken cancellation)
    {
        var state = await registry.Reader.GetStateAsync(cancellation);
        foreach (var isSecret in WithConfigMaps ? [true, false] : new[] { true })
        {
            var folder = $"{registry.Prefix}/{(isSecret ? "secrets" : "configmaps")}/";
            var span = KeySpan.Prefix(Encoding.UTF8.GetBytes(space.Length > 0 ? $"{folder}{space}/" : folder));
            var keys = registry.Reader
                .ReadChangesAsync(span, state.CompactRevision + 1, state.Revision, cancellation)
                .Where(static change => !change.IsDeletion).Select(static change => change.Key);
            if (state.CompactRevision > 0)
            {
                keys = registry.Reader.ReadKeysAsync(span, state.CompactRevision, withValues: true, cancellation)
                    .Concat(keys);
            }

            await foreach (var key in keys)
            {
                if (PlainCopy.IsPlain(key.Value)
                    && RegistryKey.TryParse(Encoding.UTF8.GetString(key.Key.Span), registry.Prefix, out var place)
                    && CopyOf(key, isSecret) is var copy && !_current.Contains(copy.Hash))
                {
                    _older.Add(copy.Hash);
                    Add(copy, place.Namespace, place.Name, CopyPlaces.OlderRevisions);
                }
            }
        }
    }

    /// <summary>Searches the bytes of all files. Call it last.</summary>
    public async Task SearchFilesAsync(IRawStore store, IWorkProgress? progress, CancellationToken cancellation)
    {
        var (buffer, done) = (new byte[BufferBytes], 0L);
        foreach (var file in store.RawFiles(cancellation))
        {
            Searched.Add(file.Role);
            try
            {
                await using var source = await file.OpenAsync();
                foreach (var copy in PlainCopy.FindAll(source, buffer, Report))
                {
                    AddRaw(copy, file.Role);
                }
            }
            catch (Exception problem) when (problem is StoreReadException or IOException or UnauthorizedAccessException)
            {
                Failures.Add(problem is StoreReadException ? problem.Message : $"{file.Name}: {problem.Message}");
            }
        }

        void Report(int count)
        {
            cancellation.ThrowIfCancellationRequested();
            progress?.Report("searching the files", (done += count) >> 20, "MiB");
        }
    }

    // Cuts a value as it would be cut from a file, so that both have the same hash.
    private PlainCopy CopyOf(StoredKey key, bool isSecret)
    {
        var copy = PlainCopy.FindAll(key.Value, startsBelow: 1).FirstOrDefault();
        if (copy is not null && IsSound(copy))
        {
            return copy;
        }

        var whole = new PlainCopy(isSecret, key.Value);
        if (copy is not null && _damaged.Count < DamagedMax)
        {
            _damaged.Add(whole with { Bytes = key.Value.ToArray() });
        }

        return whole;
    }

    private bool IsSound(PlainCopy copy) =>
        ObjectReader.Read(copy.Bytes, registry.Kinds) is { IsKnownKind: true, Content: { } content }
        && new ObjectPart(content)["metadata"]["name"].Exists;

    // A sound copy that begins like a truncated value is another, complete one.
    private long HashOf(PlainCopy copy) =>
        _damaged.Where(one => copy.Onward.Span.StartsWith(one.Bytes.Span)).MaxBy(static one => one.Bytes.Length)
            is { } damaged && !IsSound(copy)
            ? damaged.Hash
            : copy.Hash;

    private void AddRaw(PlainCopy copy, RawFileRole role)
    {
        if (!(copy.IsSecret || WithConfigMaps) || (HashOf(copy) is var hash && _current.Contains(hash))
            || (role is RawFileRole.Database or RawFileRole.Backup && _older.Contains(hash)))
        {
            return;
        }

        var header = ObjectReader.ReadHeader(copy.Bytes, registry.Kinds);
        if (header is { Name.Length: > 0 } && space.Length > 0 && header.Namespace != space)
        {
            return;
        }

        Add(copy, header?.Namespace ?? "", header is { Name.Length: > 0 } ? header.Name : "<unknown>", role switch
        {
            RawFileRole.Database => CopyPlaces.UnusedPages,
            RawFileRole.Log => CopyPlaces.Log,
            RawFileRole.Leftover => CopyPlaces.LeftoverFiles,
            _ => CopyPlaces.BackupFiles,
        });
    }

    private void Add(PlainCopy copy, string itsSpace, string name, CopyPlaces place)
    {
        if (!_objects.TryGetValue((copy.IsSecret, itsSpace, name), out var found))
        {
            found = _objects[(copy.IsSecret, itsSpace, name)] = new CopiedObject(copy.IsSecret, itsSpace, name);
        }

        var content = new ObjectPart(ObjectReader.Read(copy.Bytes, registry.Kinds)?.Content);
        found.Places |= place;
        found.Type = content["type"].TextOr(found.Type);
        foreach (var entry in entriesOf(content))
        {
            found.Entries.Add(found.Entries.Count < EntriesMax || found.Entries.Contains(entry) ? entry : "...");
        }
    }
}

/// <summary>A secret or a config map of which earlier values can be read.</summary>
public sealed record CopiedObject(bool IsSecret, string Namespace, string Name)
{
    private static readonly (CopyPlaces Place, string Text)[] Texts =
    [
        (CopyPlaces.OlderRevisions, "older revisions"), (CopyPlaces.UnusedPages, "unused pages"),
        (CopyPlaces.Log, "the log"), (CopyPlaces.LeftoverFiles, "leftover files"),
        (CopyPlaces.BackupFiles, "other moments of the backup"),
    ];

    public CopyPlaces Places { get; set; }

    public string Type { get; set; } = "";

    /// <summary>The entries of all its copies.</summary>
    public SortedSet<string> Entries { get; } = new(StringComparer.Ordinal);

    public string PlaceText =>
        string.Join(", ", Texts.Where(one => Places.HasFlag(one.Place)).Select(static one => one.Text));
}
