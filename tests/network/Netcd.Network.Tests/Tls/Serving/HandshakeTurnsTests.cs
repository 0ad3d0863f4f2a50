using Netcd.Tls.Serving;

namespace Netcd.Tls.Tests.Serving;

public sealed class HandshakeTurnsTests
{
    [Fact]
    public async Task Started_handshakes_have_priority()
    {
        var turns = new HandshakeTurns(1);
        await turns.EnterAsync(hasBegun: false);
        var other = turns.EnterAsync(hasBegun: false);
        var begun = turns.EnterAsync(hasBegun: true);

        turns.Leave();
        await begun;
        Assert.False(other.IsCompleted);

        turns.Leave();
        await other;
        turns.Leave();
        Assert.True(turns.EnterAsync(hasBegun: false).IsCompletedSuccessfully);
    }
}
