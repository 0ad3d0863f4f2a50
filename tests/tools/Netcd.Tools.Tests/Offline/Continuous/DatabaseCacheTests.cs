using Netcd.Offline.Continuous;

namespace Netcd.Offline.Tests.Continuous;

public sealed class DatabaseCacheTests
{
    // Each number is a step: it closes the oldest reader, or opens one of three revisions.
    [Fact]
    public async Task Only_the_databases_of_open_readers_survive_a_build()
    {
        const int Steps = 6;
        for (var steps = 0; steps < 1 << (2 * Steps); steps++)
        {
            List<Database> built = [];
            Queue<Database> open = [];
            HashSet<int> model = [];
            await using (var cache = new DatabaseCache<Database>())
            {
                foreach (var revision in Enumerable.Range(0, Steps).Select(step => (steps >> (2 * step)) & 3))
                {
                    if (revision > 0)
                    {
                        var (count, isKept) = (built.Count, model.Contains(revision));
                        model = isKept ? model : [.. open.Select(one => one.Revision), revision];
                        open.Enqueue(await cache.AcquireAsync(one => one.Revision == revision, () =>
                        {
                            Assert.All(built.Where(one => one.Exists), one => Assert.Contains(one, open));
                            built.Add(new Database(revision));
                            return Task.FromResult(built[^1]);
                        }));
                        Assert.Equal((revision, isKept), (open.Last().Revision, built.Count == count));
                    }
                    else if (open.TryDequeue(out var oldest))
                    {
                        cache.Release(oldest);
                    }

                    Assert.Equal(model.Order(), built.Where(one => one.Exists).Select(one => one.Revision).Order());
                }
            }

            Assert.DoesNotContain(built, one => one.Exists);
        }
    }

    [Fact]
    public async Task Readers_that_come_together_share_one_build_and_outlive_a_failed_one()
    {
        await using var cache = new DatabaseCache<Database>();
        var (failing, working) = (new TaskCompletionSource<Database>(), new TaskCompletionSource<Database>());
        var builds = 0;
        var readers = Enumerable.Range(0, 4)
            .Select(_ => cache.AcquireAsync(one => one.Revision == 1, () => ++builds == 1 ? failing.Task : working.Task)).ToList();
        failing.SetCanceled();
        working.SetResult(new Database(1));

        await Assert.ThrowsAsync<TaskCanceledException>(() => readers[0]);
        Assert.Single((await Task.WhenAll(readers[1..])).Distinct());
        Assert.Equal(2, builds);
    }

    private sealed class Database(int revision) : IAsyncDisposable
    {
        public int Revision => revision;

        public bool Exists { get; private set; } = true;

        public ValueTask DisposeAsync()
        {
            Exists = false;
            return ValueTask.CompletedTask;
        }
    }
}
