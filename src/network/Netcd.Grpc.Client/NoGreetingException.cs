namespace Netcd.Grpc.Client;

/// <summary>A server accepted the connection, but did not answer the HTTP/2 preface correctly.</summary>
public sealed class NoGreetingException(string reason, Exception? inner = null)
    : IOException($"error reading server preface: {reason}", inner);
