using Netcd.Grpc.Server.Accepting;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Accepting;

public sealed class PatienceTests
{
    private readonly ManualTime _time = new();

    [Fact]
    public void Only_waiting_for_the_client_counts_towards_the_timeout()
    {
        using var patience = new Patience(TimeSpan.FromSeconds(10), new HalfOpenGate(2), _time, static () => false);
        for (var i = 0; i < 3; i++)
        {
            patience.Begin();
            _time.Advance(TimeSpan.FromSeconds(3));
            patience.End();

            // The server is busy.
            _time.Advance(TimeSpan.FromMinutes(1));
            Assert.False(patience.Token.IsCancellationRequested);
        }

        patience.Begin();
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(SpinWait.SpinUntil(() => patience.Token.IsCancellationRequested, TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public void No_client_times_out_while_the_processors_are_busy()
    {
        var isBusy = true;
        using var patience = new Patience(TimeSpan.FromSeconds(10), new HalfOpenGate(2), _time, () => isBusy);
        patience.Begin();
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.False(patience.Token.IsCancellationRequested);

        isBusy = false;
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.True(SpinWait.SpinUntil(() => patience.Token.IsCancellationRequested, TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public void A_connection_that_waits_for_the_server_is_not_half_open()
    {
        var gate = new HalfOpenGate(1);
        using var working = new Patience(TimeSpan.FromSeconds(10), gate, _time, static () => false);
        using var silent = new Patience(TimeSpan.FromSeconds(10), gate, _time, static () => false);
        working.Begin();
        working.End();
        silent.Begin();
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.False(working.Token.IsCancellationRequested);
        Assert.False(silent.Token.IsCancellationRequested);
    }
}
