using Netcd.Client;

namespace Netcd.Extensions.Configuration;

/// <summary>
/// Lists the keys of a source and watches them. The client continues a watch after a lost connection. If the watch ends
/// for any other reason, this class lists the keys again.
/// </summary>
internal sealed class PrefixReader : IDisposable
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);

    private readonly EtcdConfigurationSource _source;
    private readonly Action<PrefixReader, SettingKeys> _changed;
    private readonly Action<Exception> _failed;
    private readonly EtcdClient _client;
    private readonly EtcdClient _keys;
    private readonly CancellationTokenSource _stop = new();
    private Task _following = Task.CompletedTask;

    public PrefixReader(
        EtcdConfigurationSource source, Action<PrefixReader, SettingKeys> changed, Action<Exception> failed)
    {
        _source = source;
        _changed = changed;
        _failed = failed;
        _client = new EtcdClient(source.Client with { CommandTimeout = source.LoadTimeout });
        var failover = _client.WithFailover();
        _keys = source.Prefix.Length == 0
            ? failover
            : failover.InNamespace(source.Prefix.EndsWith('/') ? source.Prefix : source.Prefix + "/");
    }

    /// <inheritdoc cref="EtcdClient.Warnings"/>
    public IReadOnlyList<string> Warnings => _client.Warnings;

    public async Task<SettingKeys> ListAsync() =>
        new(await _keys.Kv.GetAsync("", new GetOptions { IsPrefix = true }, _stop.Token).ConfigureAwait(false));

    /// <summary>Starts to deliver the changes after a list. Without a list, it reads one first.</summary>
    public void Follow(SettingKeys? keys) => _following = Task.Run(() => FollowAsync(keys), CancellationToken.None);

    /// <summary>Does not wait for the loop to end, because a listener may call this from within the loop.</summary>
    public void Dispose() => _ = CloseAsync();

    private async Task CloseAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _following.ConfigureAwait(false);
        await _client.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task FollowAsync(SettingKeys? keys)
    {
        var time = _source.Client.Time;
        var pause = FirstPause;
        while (!_stop.IsCancellationRequested)
        {
            var began = time.GetTimestamp();
            try
            {
                if (keys is null)
                {
                    keys = await ListAsync().ConfigureAwait(false);
                    _changed(this, keys);
                }

                await WatchAsync(keys).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                // A refresh is due, or the reader was disposed.
            }
            catch (Exception problem)
            {
                _failed(problem);
                pause = time.GetElapsedTime(began) > LongestPause ? FirstPause : pause;
                await Task.Delay(pause, time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
            }

            keys = null;
        }
    }

    private async Task WatchAsync(SettingKeys keys)
    {
        using var refresh = new CancellationTokenSource(_source.RefreshInterval, _source.Client.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(refresh.Token, _stop.Token);
        var options = new WatchOptions { IsPrefix = true, StartRevision = keys.ListRevision + 1 };

        // Without a leader the watch ends instead of waiting, so that the program hears of it.
        var batches = _keys.WithRequireLeader().Watch.WatchAsync("", options, end.Token);
        await foreach (var batch in batches.ConfigureAwait(false))
        {
            keys.Apply(batch);
            _changed(this, keys);
        }
    }
}
