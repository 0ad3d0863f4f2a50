namespace Netcd.Peer.Connections;

/// <summary>Reaches other members: through sockets (<see cref="PeerConnector"/>), or in a simulation.</summary>
internal interface IPeerNetwork
{
    /// <summary>Opens a connection for a stream. Fails as <see cref="PeerConnector.ConnectAsync"/> does.</summary>
    Task<PeerConnection> ConnectAsync(PeerUrl url, CancellationToken cancellation);

    /// <summary>Creates what sends the requests of <see cref="PeerHttp.Request"/>.</summary>
    /// <param name="lifetime">The age at which a connection is no longer reused; null for no limit.</param>
    /// <param name="connectionsMax">Connections to one peer; further requests wait for one of them.</param>
    HttpMessageHandler NewHandler(TimeSpan? lifetime, int connectionsMax);
}
