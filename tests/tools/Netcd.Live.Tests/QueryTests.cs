using System.Reflection;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Disk;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;
using Netcd.Offline;
using Netcd.Offline.Reading;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Live.Tests;

/// <summary>The same queries give the same records from a running cluster and from its backup.</summary>
public sealed class QueryTests
{
    [Theory]
    [InlineData("cluster")]
    [InlineData("file")]
    public async Task Sizes_are_records(string source)
    {
        await using var store = await Source.OpenAsync(source);

        var sizes = await KeySizes.ReadAsync(store.Reader, "/app/"u8.ToArray(), depth: 1, default);

        Assert.Equal(
            [("/app/b/", 1, 18, 1), ("/app/a/", 1, 13, 1)],
            sizes.Folders.Select(row => (Text(row.Path), row.Keys, row.Bytes, row.Revisions)));
        Assert.Equal((2, 31, 9), (sizes.Total.Keys, sizes.Total.Bytes, sizes.State.Revision));
    }

    [Theory]
    [InlineData("cluster")]
    [InlineData("file")]
    public async Task The_history_of_a_key_is_records(string source)
    {
        await using var store = await Source.OpenAsync(source);

        var changes = await HistoryQuery.ReadAsync(store.Reader, "/app/a/k"u8.ToArray(), default).ToListAsync();

        Assert.Equal(
            [(2, false, "one"), (3, true, ""), (4, false, "three")],
            changes.Select(change => (change.Revision, change.IsDeletion, Text(change.Key.Value))));
    }

    [Theory]
    [InlineData("cluster")]
    [InlineData("file")]
    public async Task The_pods_of_a_namespace_are_records(string source)
    {
        await using var store = await Source.OpenAsync(source);
        var registry = await ClusterRegistry.OpenAsync(store.Reader, prefix: null, KindTable.BuiltIn, revision: 0, default);

        var pods = await registry.ReadAsync(Assert.Single(await registry.FindAsync("pods", default)), "shop", default).ToListAsync();

        Assert.Equal(
            [("shop", "db", "node-2", 8), ("shop", "web", "node-1", 7)],
            pods.Select(pod => (pod.Namespace, pod.Name, pod.Part["spec"]["nodeName"].Text, pod.Stored.ModRevision)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("logging")]
    [InlineData("kube-system")]
    public async Task The_counts_of_folders_equal_those_of_all_keys(string space)
    {
        await using var file = FileReader.Open(new OfflineTools(RealDisk.Instance), Fixtures.Path("kube-registry.snap.gz"));
        var registry = await ClusterRegistry.OpenAsync(file, prefix: null, KindTable.BuiltIn, revision: 0, default);

        var expected = await ResourceCount.ReadAsync(registry, space, default).Where(one => one.Name.Length > 0).ToListAsync();

        Assert.NotEmpty(expected);
        Assert.Equal(expected, await ResourceCount.CountFoldersAsync(registry, space, default).ToListAsync());
    }

    // The cluster of this test brings the command line along, for its proxy. The readers and queries do not need it.
    [Fact]
    public void Neither_these_tests_nor_their_libraries_refer_to_the_command_line()
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        Visit(typeof(QueryTests).Assembly);

        Assert.Superset(new HashSet<string>(["Netcd.Live", "Netcd.Offline", "Netcd.Inspect", "Netcd.Bbolt"], StringComparer.Ordinal), seen);
        Assert.DoesNotContain("Netcd.CommandLine", seen);

        void Visit(Assembly assembly)
        {
            foreach (var other in assembly.GetReferencedAssemblies())
            {
                if (other.Name is { } name and not "Netcd.Testing" && name.StartsWith("Netcd.", StringComparison.Ordinal) && seen.Add(name))
                {
                    Visit(Assembly.Load(other));
                }
            }
        }
    }

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    private sealed record Source(IStoreReader Reader, EtcdTestCluster Cluster, TemporaryDirectory Directory) : IAsyncDisposable
    {
        public static async Task<Source> OpenAsync(string kind)
        {
            var (cluster, directory) = (await EtcdTestCluster.StartAsync(), new TemporaryDirectory());
            var kv = cluster.Client.Kv;
            await kv.PutAsync("/app/a/k", "one");
            await kv.DeleteAsync("/app/a/k");
            await kv.PutAsync("/app/a/k", "three");
            await kv.PutAsync("/app/b/k", "0123456789");
            await kv.PutAsync("/registry/namespaces/shop", Stored("{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"));
            foreach (var (space, name, node) in new[] { ("shop", "web", "node-1"), ("shop", "db", "node-2"), ("shop2", "web", "node-3") })
            {
                await kv.PutAsync($"/registry/pods/{space}/{name}", Stored(
                    $"{{apiVersion: v1, kind: Pod, metadata: {{name: {name}, namespace: {space}}}, spec: {{nodeName: {node}}}}}"));
            }

            if (kind == "cluster")
            {
                return new Source(await ClusterReader.ConnectAsync(cluster.Client.Options, new() { Timeout = TimeSpan.FromMinutes(1) }), cluster, directory);
            }

            await using (var file = File.Create(directory.File("backup.db")))
            {
                await foreach (var piece in cluster.Client.Maintenance.SnapshotPartsAsync())
                {
                    await file.WriteAsync(piece.Blob);
                }
            }

            return new Source(FileReader.Open(new OfflineTools(RealDisk.Instance), directory.File("backup.db")), cluster, directory);
        }

        public async ValueTask DisposeAsync()
        {
            await Reader.DisposeAsync();
            await Cluster.DisposeAsync();
            Directory.Dispose();
        }

        private static byte[] Stored(string yaml) =>
            ObjectWriter.Write((JsonObject)YamlText.Read(yaml)!, ValueEncoding.Protobuf, KindTable.BuiltIn);
    }
}
