using Google.Protobuf;
using Netcd.Base;
using Netcd.Client;
using Netcd.Doctor.Observed;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live.Observing;

/// <summary>Watches all keys until the end of the sample, and counts their puts. It keeps no value.</summary>
internal sealed class WriteProbe
{
    // The watch ends early at either limit, so that it adds little to the load of a busy member.
    private const int PutsMax = 20_000;
    private const int BytesMax = 32 * 1024 * 1024;

    private const int KeysKept = 5;
    private const int KeyBytesShownMax = 512;

    private readonly Dictionary<ByteString, (long Puts, long Bytes)> _keys = [];
    private long _puts;
    private long _bytes;

    public static async Task<WriteSample> RunAsync(MemberLine line, ExaminationClock clock)
    {
        var (sample, failure) = await line.AskAsync(
            (client, token) => new WriteProbe().WatchAsync(client, clock, token), clock.LastRound);
        return sample ?? new WriteSample(0, 0, [], failure);
    }

    private async Task<WriteSample> WatchAsync(EtcdClient client, ExaminationClock clock, CancellationToken deadline)
    {
        var zero = ByteString.CopyFrom(0);
        var request = new WatchCreateRequest { Key = zero, RangeEnd = zero };
        request.Filters.Add(WatchCreateRequest.Types.FilterType.Nodelete);
        await using var watcher = await client.Watch.OpenAsync(request, deadline);
        var began = clock.Seconds;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(deadline);
        end.CancelAfter(TimeSpan.FromSeconds(clock.EndOfSample() - began));
        try
        {
            await foreach (var batch in watcher.ReadAllAsync(end.Token))
            {
                Count(batch);
                if (_puts >= PutsMax || _bytes >= BytesMax)
                {
                    break;
                }
            }
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // The sample has ended.
        }

        var top = _keys.OrderByDescending(static one => one.Value.Puts).Take(KeysKept)
            .Union(_keys.OrderByDescending(static one => one.Value.Bytes).Take(KeysKept));
        return new WriteSample(
            Math.Round(clock.Seconds - began, 4),
            _puts,
            [.. top.Select(static one => new WrittenKey(Shown(one.Key), one.Value.Puts, one.Value.Bytes))]);
    }

    private static string Shown(ByteString key) => VisibleText.Of(key.Span[..Math.Min(key.Length, KeyBytesShownMax)]);

    private void Count(WatchResponse batch)
    {
        foreach (var put in batch.Events.Select(static change => change.Kv).Where(static put => put is not null))
        {
            var bytes = put.Key.Length + put.Value.Length;
            var before = _keys.GetValueOrDefault(put.Key);
            _keys[put.Key] = (before.Puts + 1, before.Bytes + bytes);
            _puts++;
            _bytes += bytes;
        }
    }
}
