using Google.Protobuf;
using Netcd.Load.Polling;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Kubernetes;

/// <summary>
/// One resource type with its connection. It compares every answer with the writes that the server has acknowledged.
/// Any number selects an object, because numbers wrap around.
/// </summary>
internal sealed class ImitatedResource
{
    private const int FilledAtOnce = 100;
    private const int Fillers = 4;

    private readonly ImitatedStorage _storage;
    private readonly PolledGoConnection _connection;
    private readonly ObjectCodec _codec;
    private readonly int _count;
    private readonly int _valueBytes;
    private readonly ObjectTable _table = new();

    // The last action on each object that has any.
    private readonly Dictionary<int, Task> _turns = [];
    private ImitatedWatchCache? _cache;
    private int _created;

    public ImitatedResource(ImitatedStorage storage, string name, int count, int valueBytes)
    {
        (_storage, _connection, _count, _valueBytes) = (storage, storage.Connect(), count, valueBytes);
        _codec = new ObjectCodec($"{storage.Root}{name}/");

        // A write can be part of a revision although its answer has not arrived yet.
        Lister = new ImitatedLister(storage, _connection, _codec, _table, () => Task.WhenAll(_turns.Values));
    }

    public ImitatedLister Lister { get; }

    public Task FillAsync() => Task.WhenAll(Enumerable.Range(0, Fillers).Select(async filler =>
    {
        for (var first = filler * FilledAtOnce; first < _count; first += Fillers * FilledAtOnce)
        {
            await CreateAllAsync(first, Math.Min(FilledAtOnce, _count - first));
        }
    }));

    public async Task WatchAsync()
    {
        _cache = new ImitatedWatchCache(_storage, _connection, _codec, Lister);
        await _cache.ListAndWatchAsync();
    }

    public Task GetAsync(int number) => InTurnAsync(number, async current =>
    {
        var request = new RangeRequest { Key = _codec.Key(current.Number, current.Name) };
        var answer = await _storage.RangeAsync(_connection, request, _codec);
        Check(answer.Objects is [var found] && found == current, "a get did not return the last write");
    });

    public Task UpdateAsync(int number) =>
        InTurnAsync(number, current => WriteAsync(current.Number, current.Name, _storage.NewValue(_valueBytes)));

    /// <summary>Tries an update with an outdated revision, and then repeats it with the right one.</summary>
    public Task ConflictAsync(int number) => InTurnAsync(number, async current =>
    {
        var (key, value) = (_codec.Key(current.Number, current.Name), _storage.NewValue(_valueBytes));
        var answer = await _storage.WriteIfAsync(_connection, key, current.Modified - 1, value.ToByteString());
        Check(!answer.Succeeded, "an update with an outdated revision succeeded");
        Check(
            answer.Responses is [{ ResponseRange.Kvs: [var found] }] && _codec.Read(found.ToByteArray()) == current,
            "a conflict did not return the last write");
        await WriteAsync(current.Number, current.Name, value);
    });

    /// <summary>Deletes an object and creates one with a new name.</summary>
    public Task ReplaceAsync(int number) => InTurnAsync(number, async current =>
    {
        await WriteAsync(current.Number, current.Name, value: null);
        await WriteAsync(current.Number, _created++, _storage.NewValue(_valueBytes));
    });

    /// <summary>Asks for the current revision and waits until the watch has reached it, like a cached list.</summary>
    public async Task ReadCacheAsync()
    {
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8(_codec.Prefix), Limit = 1 };
        var answer = await _storage.RangeAsync(_connection, request, _codec);
        await (_cache?.ReachAsync(answer.Revision) ?? Task.CompletedTask);
    }

    /// <summary>Checks the stored objects and the events after the last write.</summary>
    public async Task VerifyAsync()
    {
        await Lister.ListAsync();
        await ReadCacheAsync();
        _cache?.CheckAllMatched();
    }

    // Runs an action after the earlier ones on its object, so that only one answer is correct. Between two turns, the
    // object always exists.
    private async Task InTurnAsync(int number, Func<ObjectState, Task> act)
    {
        number %= _count;
        var (earlier, turn) = (_turns.GetValueOrDefault(number, Task.CompletedTask), new TaskCompletionSource());
        _turns[number] = turn.Task;
        await earlier;

        // After a failure nobody knows the object's state, so the later turns never come.
        await act(_table[number]);
        _ = _turns[number] == turn.Task && _turns.Remove(number);
        turn.SetResult();
    }

    private async Task CreateAllAsync(int first, int count)
    {
        var objects = Enumerable.Range(first, count)
            .Select(number => (Number: number, Name: _created++, Value: _storage.NewValue(_valueBytes))).ToList();
        var puts = objects.Select(item => new RequestOp
        {
            RequestPut = new PutRequest { Key = _codec.Key(item.Number, item.Name), Value = item.Value.ToByteString() },
        });
        var revision = (await _storage.TxnAsync(_connection, new TxnRequest { Success = { puts } })).Header.Revision;
        objects.ForEach(
            item => _table.Record(default(ObjectState).After(revision, item.Number, item.Name, item.Value)));
    }

    private async Task WriteAsync(int number, int name, NoiseValue? value)
    {
        var (previous, began) = (_table[number].Exists ? _table[number] : default, _storage.Now);
        var answer = await _storage.WriteIfAsync(
            _connection, _codec.Key(number, name), previous.Modified, value?.ToByteString());
        Check(answer.Succeeded, "a write with the right revision had a conflict");
        var state = previous.After(answer.Header.Revision, number, name, value);
        _table.ForgetBefore(_storage.CompactedRevision);
        _table.Record(state);
        _cache?.Expect(state, previous, began);
    }

    private void Check(bool condition, string problem)
    {
        if (!condition)
        {
            throw new LoadException($"{_codec.Prefix}: {problem}");
        }
    }
}
