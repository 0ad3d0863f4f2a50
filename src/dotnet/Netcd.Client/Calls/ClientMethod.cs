namespace Netcd.Client.Calls;

/// <summary>A method of etcd's gRPC API, and whether calls to it may be retried.</summary>
internal sealed record ClientMethod<TResponse>(string Path, MessageParser<TResponse> Parser, RetryClass Retry)
    where TResponse : IMessage<TResponse>;
