namespace Netcd.Grpc.Server.Accepting;

/// <summary>
/// A feature of HTTP/1 connections. Their requests go on for a moment after the client has closed its side, because it
/// may still wait for the answer. This tells of that at once.
/// </summary>
/// <param name="Closed">Canceled when the client has closed its side.</param>
public sealed record ClientEnd(CancellationToken Closed);
