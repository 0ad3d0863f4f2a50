using System.Runtime.CompilerServices;
using Netcd.Tls.Serving;

namespace Netcd.Grpc.Server.Accepting;

/// <summary>
/// Tracks whether a handshake waits for the client, which counts against the client's time, or computes, which needs a
/// turn. It starts and ends in the waiting state. Belongs to one owner.
/// </summary>
internal sealed class HandshakeWork(HandshakeTurns turns, Patience patience)
{
    private bool _hasTurn;
    private bool _hasBegun;

    /// <summary>Called when the client has sent data to process. Waits for a turn on the thread pool.</summary>
    public ConfiguredTaskAwaitable BeginAsync()
    {
        patience.End();
        var turn = turns.EnterAsync(_hasBegun);
        _hasBegun = true;
        _hasTurn = true;

        // The data arrived on the thread that polls the sockets. Signing there would hold up all its connections. The
        // caller's own await has to yield: a method that yields could be complete before the caller awaits it.
        return turn.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
    }

    /// <summary>Called when the server waits for the client again. Gives the turn back.</summary>
    public void Rest()
    {
        if (_hasTurn)
        {
            _hasTurn = false;
            turns.Leave();
            patience.Begin();
        }
    }
}
