using System.Text;
using Netcd.Commands.Objects;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Tests;
using Netcd.Kubernetes;

namespace Netcd.Commands.Tests.Recovery;

/// <summary>Restores into a store in memory, and records the order.</summary>
internal sealed class FakeTarget(FakeStore store) : IRestoreTarget
{
    public IStoreReader Reader => store;

    public long Restored => Written.Count;

    public IReadOnlyList<ReadOnlyMemory<byte>> Skipped => [];

    /// <summary>The written keys without the prefix.</summary>
    public List<string> Written { get; } = [];

    /// <summary>The names of the written objects in their order, with "|" for each flush.</summary>
    public List<string> Batches { get; } = [];

    /// <summary>The number of keys after which writing fails.</summary>
    public int Capacity { get; set; } = int.MaxValue;

    /// <summary>Runs <c>k8s restore -n shop</c>.</summary>
    public Task<CommandResult> RestoreAsync(FakeStore source, params string[] flags) => CommandResult.RunAsync(
        open => KubernetesCommands.Create(open).Add(NamespaceRestoreCommand.Create((invocation, body) =>
            InspectionRun.RunAsync(invocation, open, (reader, cancellation) => body(reader, this, cancellation)))),
        source, ["k8s", "restore", "-n", "shop", .. flags]);

    public async Task<StoredKey> FindAsync(string path) =>
        (await store.FindAsync(Encoding.UTF8.GetBytes($"/registry/{path}"), 0, default))!;

    public async Task<ObjectPart> ReadAsync(string path) =>
        new(ObjectReader.Read((await FindAsync(path)).Value, KindTable.BuiltIn)!.Content);

    public async Task AddAsync(StoredKey key, CancellationToken cancellation)
    {
        Assert.Null(await store.FindAsync(key.Key, 0, cancellation));
        var name = Written.Count < Capacity ? Encoding.UTF8.GetString(key.Key.Span) : throw new StoreReadException("full");
        store.Put(name, key.Value.ToArray());
        Written.Add(name["/registry/".Length..]);
        Batches.Add(Written[^1].Split('/')[^1]);
    }

    public Task FlushAsync(CancellationToken cancellation)
    {
        Batches.Add("|");
        return Task.CompletedTask;
    }

    public Task<bool> TryReplaceAsync(StoredKey read, ReadOnlyMemory<byte> value, CancellationToken cancellation)
    {
        store.Put(Encoding.UTF8.GetString(read.Key.Span), value.ToArray());
        return Task.FromResult(true);
    }
}
