using System.Net.Security;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Trust;

/// <summary>
/// Calls one member in rounds: a put on a connection that stays open, and a read of it on a new connection. No call is
/// repeated, and the first one that fails ends the load.
/// </summary>
internal sealed class RotationLoad : IAsyncDisposable
{
    private static readonly TimeSpan RoundPause = TimeSpan.FromMilliseconds(100);

    private readonly ManagedMember _member;
    private readonly Func<SslClientAuthenticationOptions> _tls;
    private readonly SemaphoreSlim _turn = new(1);
    private readonly Task _running;
    private V3Client _lasting;
    private int _rounds;
    private volatile bool _stops;

    public RotationLoad(ManagedMember member, Func<SslClientAuthenticationOptions> tls)
    {
        (_member, _tls) = (member, tls);
        _lasting = Connect();
        _running = RunAsync();
    }

    public int Rounds => Volatile.Read(ref _rounds);

    /// <summary>Waits for some more rounds. Throws the error of a call that has failed.</summary>
    public async Task AssertGoesOnAsync()
    {
        var target = Rounds + 3;
        await Eventually.UntilAsync(
            $"{_member} does not answer", () => Task.FromResult(Seen.Note(Rounds) >= target || _running.IsCompleted));
        if (_running.IsCompleted)
        {
            await _running;
        }
    }

    /// <summary>Makes no calls during the work, as a load balancer does for a member that it has drained.</summary>
    public async Task PauseAsync(Func<Task> work)
    {
        await _turn.WaitAsync();
        try
        {
            await work();
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Restarts the member between two rounds. That ends the connection that stays open.</summary>
    public Task RestartMemberAsync() => PauseAsync(async () =>
    {
        _lasting.Dispose();
        await _member.ReplaceAsync(_member.Kind);
        _lasting = Connect();
    });

    public async ValueTask DisposeAsync()
    {
        _stops = true;
        try
        {
            await _running;
        }
        finally
        {
            _lasting.Dispose();
            _turn.Dispose();
        }
    }

    private V3Client Connect() => new(_member.ClientUrl, _tls(), insists: false);

    private async Task RunAsync()
    {
        while (!_stops)
        {
            await PauseAsync(async () =>
            {
                await _lasting.PutAsync(_member.Name, $"{Rounds}");
                using var fresh = Connect();
                var read = await fresh.RangeAsync(new RangeRequest { Key = V3Client.Bytes(_member.Name) });
                Assert.Equal($"{Rounds}", Assert.Single(read.Kvs).Value.ToStringUtf8());
                Interlocked.Increment(ref _rounds);
            });
            await Task.Delay(RoundPause);
        }
    }
}
