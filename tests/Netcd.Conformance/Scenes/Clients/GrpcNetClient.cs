using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Grpc.Net.Client.Balancer;
using Grpc.Net.Client.Configuration;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Scenes.Clients;

/// <summary>.NET's Grpc.Net.Client, which uses the endpoints in turn.</summary>
internal sealed class GrpcNetClient : ISceneClient, IServiceProvider
{
    private static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(ISceneClient.CallSeconds);

    private static readonly Method<PutRequest, PutResponse> Put =
        NewMethod(MethodType.Unary, "KV", "Put", PutRequest.Parser, PutResponse.Parser);

    private static readonly Method<RangeRequest, RangeResponse> Range =
        NewMethod(MethodType.Unary, "KV", "Range", RangeRequest.Parser, RangeResponse.Parser);

    private static readonly Method<WatchRequest, WatchResponse> Watch =
        NewMethod(MethodType.DuplexStreaming, "Watch", "Watch", WatchRequest.Parser, WatchResponse.Parser);

    private readonly IReadOnlyList<Uri> _endpoints;
    private readonly GrpcChannel _channel;
    private readonly CallInvoker _calls;

    public GrpcNetClient(IReadOnlyList<string> endpoints, TestCertificates? certificates)
    {
        _endpoints = [.. endpoints.Select(endpoint => new Uri(endpoint))];
        var handler = new SocketsHttpHandler { EnableMultipleHttp2Connections = true };
        if (certificates is not null)
        {
            handler.SslOptions = certificates.TrustOptions;
        }

        _channel = GrpcChannel.ForAddress("static:///localhost", new GrpcChannelOptions
        {
            HttpHandler = handler,
            Credentials = certificates is null ? ChannelCredentials.Insecure : ChannelCredentials.SecureSsl,
            ServiceConfig = new ServiceConfig { LoadBalancingConfigs = { new RoundRobinConfig() } },
            ServiceProvider = this,
        });
        _calls = _channel.CreateCallInvoker();
    }

    /// <summary>The channel requests the service that resolves its address to endpoints.</summary>
    public object? GetService(Type serviceType) =>
        serviceType == typeof(IEnumerable<ResolverFactory>)
            ? new ResolverFactory[]
            {
                new StaticResolverFactory(_ => _endpoints.Select(one => new BalancerAddress(one.Host, one.Port))),
            }
            : null;

    public async Task PutAsync(string key, string value)
    {
        var request = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value) };
        using var call = _calls.AsyncUnaryCall(Put, host: null, Limited(), request);
        await call;
    }

    public async Task<string?> GetAsync(string key)
    {
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8(key) };
        using var call = _calls.AsyncUnaryCall(Range, host: null, Limited(), request);
        return (await call).Kvs.FirstOrDefault()?.Value.ToStringUtf8();
    }

    public async Task WatchAsync(string prefix, long fromRevision, Action<string, long> seen, CancellationToken end)
    {
        using var call = _calls.AsyncDuplexStreamingCall(Watch, host: null, new CallOptions(cancellationToken: end));
        await call.RequestStream.WriteAsync(
            new WatchRequest
            {
                CreateRequest = new WatchCreateRequest
                {
                    Key = ByteString.CopyFromUtf8(prefix),
                    RangeEnd = ByteString.CopyFromUtf8($"{prefix[..^1]}{(char)(prefix[^1] + 1)}"),
                    StartRevision = fromRevision,
                },
            },
            end);
        await foreach (var response in call.ResponseStream.ReadAllAsync(end))
        {
            foreach (var pair in response.Events.Select(one => one.Kv))
            {
                seen(pair.Key.ToStringUtf8(), pair.ModRevision);
            }
        }

        throw new InvalidOperationException("the stream ended");
    }

    public ValueTask DisposeAsync()
    {
        _channel.Dispose();
        return ValueTask.CompletedTask;
    }

    private static CallOptions Limited() => new(deadline: DateTime.UtcNow + CallLimit);

    private static Method<TRequest, TResponse> NewMethod<TRequest, TResponse>(
        MethodType type, string service, string name, MessageParser<TRequest> requests, MessageParser<TResponse> responses)
        where TRequest : IMessage<TRequest>
        where TResponse : IMessage<TResponse> =>
        new(type, $"etcdserverpb.{service}", name, Marshal(requests), Marshal(responses));

    private static Marshaller<T> Marshal<T>(MessageParser<T> parser)
        where T : IMessage<T> => new(message => message.ToByteArray(), parser.ParseFrom);
}
