namespace Netcd.Grpc.Counting;

/// <summary>Who uses a connection, and how much since it opened. Thread safe.</summary>
public sealed class ConnectionUsage
{
    private long _requests;
    private long _writes;
    private long _receivedBytes;
    private long _sentBytes;

    /// <summary>The client's address; null if the transport has none.</summary>
    public System.Net.EndPoint? Address { get; init; }

    /// <summary>The common name in the client's verified certificate; empty if there is none.</summary>
    public string Certificate { get; set; } = "";

    /// <summary>The user of the last valid token; null if there was none.</summary>
    public byte[]? User { get; set; }

    /// <summary>The user-agent of the first call; null before that.</summary>
    public string? Agent { get; set; }

    /// <summary>The number with which the connection has last asked for the list of clients; 0 for none.</summary>
    public ulong Asker { get; set; }

    /// <summary>The address and the certificate as the access log writes them; null before its first line.</summary>
    public byte[]? Description { get; set; }

    /// <summary>A timestamp.</summary>
    public long OpenedAt { get; set; }

    public bool IsClosed { get; set; }

    /// <summary>Calls, and messages on streams.</summary>
    public long Requests => Volatile.Read(ref _requests);

    /// <summary>The requests that were proposed.</summary>
    public long Writes => Volatile.Read(ref _writes);

    /// <summary>On the socket, with the bytes of TLS.</summary>
    public long ReceivedBytes => Volatile.Read(ref _receivedBytes);

    /// <inheritdoc cref="ReceivedBytes"/>
    public long SentBytes => Volatile.Read(ref _sentBytes);

    public void CountRequest() => Interlocked.Increment(ref _requests);

    public void CountWrite() => Interlocked.Increment(ref _writes);

    /// <summary>For one thread at a time.</summary>
    public void CountReceived(int bytes) => Volatile.Write(ref _receivedBytes, _receivedBytes + bytes);

    /// <inheritdoc cref="CountReceived"/>
    public void CountSent(int bytes) => Volatile.Write(ref _sentBytes, _sentBytes + bytes);
}
