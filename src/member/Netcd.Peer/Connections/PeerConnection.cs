namespace Netcd.Peer.Connections;

/// <summary>A connection to a peer. Any thread may call <see cref="Abort"/>, which ends a pending read.</summary>
internal sealed class PeerConnection(IDisposable socket, Stream stream) : IAsyncDisposable
{
    /// <summary>The plain data, whether or not the connection uses TLS.</summary>
    public Stream Stream { get; } = stream;

    /// <summary>Ends the connection without notifying the peer.</summary>
    public void Abort() => socket.Dispose();

    public async ValueTask DisposeAsync()
    {
        // Do not close TLS in an orderly way, because that could wait for a peer that does not read.
        socket.Dispose();
        await Stream.DisposeAsync();
    }
}
