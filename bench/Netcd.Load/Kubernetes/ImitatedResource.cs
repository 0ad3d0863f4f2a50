using System.Diagnostics;
using Google.Protobuf;
using Netcd.Load.GrpcGo;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Load.Kubernetes;

/// <summary>
/// One resource type with its connection. It compares every answer with the writes that the server has acknowledged.
/// Any number selects an object, because numbers wrap around.
/// </summary>
internal sealed class ImitatedResource(
    ImitatedStorage storage, GoConnection connection, string name, int count, int valueBytes)
{
    private const int PageKeys = 500;
    private const int ParallelCreates = 50;

    private readonly string _prefix = $"{storage.Root}{name}/";

    // The objects are in the order of their keys.
    private readonly ImitatedObject[] _objects = [.. Enumerable.Range(0, count).Select(_ => new ImitatedObject())];
    private ImitatedWatchCache? _cache;
    private int _created;

    public async Task FillAsync()
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(ParallelCreates))
        {
            await Task.WhenAll(numbers.Select(CreateAsync));
        }
    }

    public async Task WatchAsync()
    {
        await ListAsync();
        _cache = new ImitatedWatchCache(storage, connection, _prefix);
    }

    public Task GetAsync(int number) => InTurnAsync(number, async current =>
    {
        var answer = await storage.RangeAsync(connection, new RangeRequest { Key = current.Key });
        Check(answer.Kvs is [var found] && found.Equals(current), "a get did not return the last write");
    });

    public Task UpdateAsync(int number) =>
        InTurnAsync(number, current => WriteAsync(number, current.Key, storage.NewValue(valueBytes)));

    /// <summary>Tries an update with an outdated revision, and then repeats it with the right one.</summary>
    public Task ConflictAsync(int number) => InTurnAsync(number, async current =>
    {
        var value = storage.NewValue(valueBytes);
        var answer = await storage.WriteIfAsync(connection, current.Key, current.ModRevision - 1, value);
        Check(!answer.Succeeded, "an update with an outdated revision succeeded");
        Check(
            answer.Responses is [{ ResponseRange.Kvs: [var found] }] && found.Equals(current),
            "a conflict did not return the last write");
        await WriteAsync(number, current.Key, value);
    });

    /// <summary>Deletes an object and creates one with a new name.</summary>
    public Task ReplaceAsync(int number) => InTurnAsync(number, async current =>
    {
        await WriteAsync(number, current.Key, value: null);
        await CreateAsync(number % count);
    });

    /// <summary>Asks for the current revision and waits until the watch has reached it, like a cached list.</summary>
    public async Task ReadCacheAsync()
    {
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8(_prefix), Limit = 1 };
        var answer = await storage.RangeAsync(connection, request);
        if (_cache is not null)
        {
            await _cache.ReachAsync(answer.Header.Revision);
        }
    }

    public async Task CountAsync()
    {
        var request = ImitatedStorage.Below(_prefix);
        request.CountOnly = true;
        var answer = await storage.RangeAsync(connection, request);
        Check(answer.Count == (await ExpectedAsync(answer.Header.Revision)).Count, "a count is wrong");
    }

    /// <summary>Reads all objects in pages, at the revision of the first page.</summary>
    public async Task ListAsync()
    {
        var request = ImitatedStorage.Below(_prefix);
        request.Limit = PageKeys;
        var page = await storage.RangeAsync(connection, request);
        request.Revision = page.Header.Revision;
        var expected = await ExpectedAsync(request.Revision);
        for (var left = expected.Count; ; left -= PageKeys)
        {
            Check(page.Count == left && page.More == (left > PageKeys), "a page has the wrong count");
            Check(page.Kvs.SequenceEqual(expected.TakeLast(left).Take(PageKeys)), "a page has the wrong objects");
            if (!page.More)
            {
                return;
            }

            request.Key = ByteString.CopyFromUtf8(page.Kvs[^1].Key.ToStringUtf8() + "\0");
            page = await storage.RangeAsync(connection, request);
        }
    }

    /// <summary>Checks the stored objects and the events after the last write.</summary>
    public async Task VerifyAsync()
    {
        await ListAsync();
        await ReadCacheAsync();
        _cache?.CheckAllMatched();
    }

    private async Task<List<KeyValue>> ExpectedAsync(long revision)
    {
        // A write can be part of this revision although its answer has not arrived yet.
        await Task.WhenAll(_objects.Select(item => item.SettleAsync()));
        return [.. _objects.Select(item => item.At(revision)).OfType<KeyValue>()];
    }

    // Between two turns, the object always exists.
    private Task InTurnAsync(int number, Func<KeyValue, Task> act) =>
        _objects[number % count].InTurnAsync(() => act(_objects[number % count].Current!));

    private Task CreateAsync(int number) => WriteAsync(
        number, ByteString.CopyFromUtf8($"{_prefix}namespace-{number / 100:d5}/object-{number:d7}-{_created++:x8}"),
        storage.NewValue(valueBytes));

    private async Task WriteAsync(int number, ByteString key, ByteString? value)
    {
        var item = _objects[number % count];
        var previous = item.Current;
        var began = Stopwatch.GetTimestamp();
        var answer = await storage.WriteIfAsync(connection, key, previous?.ModRevision ?? 0, value);
        Check(answer.Succeeded, "a write with the right revision had a conflict");
        var state = new KeyValue { Key = key, ModRevision = answer.Header.Revision };
        if (value is not null)
        {
            state.Value = value;
            state.CreateRevision = previous?.CreateRevision ?? state.ModRevision;
            state.Version = (previous?.Version ?? 0) + 1;
        }

        item.Record(state.ModRevision, value is null ? null : state, storage.CompactedRevision);
        var type = value is null ? Event.Types.EventType.Delete : Event.Types.EventType.Put;
        _cache?.Expect(new Event { Type = type, Kv = state, PrevKv = previous }, began);
    }

    private void Check(bool condition, string problem) => LoadException.ThrowUnless(condition, $"{_prefix}: {problem}");
}
