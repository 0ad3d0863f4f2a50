using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;

namespace Netcd.Conformance.Wire;

/// <summary>A request in one of its encodings, which can be sent to any member.</summary>
/// <param name="Method">The method.</param>
/// <param name="Request">What the bytes mean, unless they are malformed.</param>
/// <param name="Bytes">The bytes to send.</param>
/// <param name="Token">The caller's token; null for none.</param>
internal sealed record WireCall(MethodDescriptor Method, IMessage Request, byte[] Bytes, string? Token)
{
    /// <summary>Stands in answers for the end of a stream that sent nothing.</summary>
    private const string NoMessage = "no message";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    public static IReadOnlyList<MethodDescriptor> Methods { get; } =
    [
        .. new[]
        {
            RpcReflection.Descriptor, Proto.Lock.LockReflection.Descriptor, Proto.Election.ElectionReflection.Descriptor,
        }.SelectMany(file => file.Services).SelectMany(service => service.Methods),
    ];

    private static readonly Dictionary<string, MethodDescriptor> ByName =
        Methods.ToDictionary(method => method.Name, StringComparer.Ordinal);

    /// <summary>Returns a call with the usual encoding.</summary>
    public static WireCall Plain(string method, IMessage request, string? token) =>
        new(ByName[method], request, request.ToByteArray(), token);

    public override string ToString() => $"{Method.Name} {Request} as {Convert.ToHexStringLower(Bytes)}, token {Token}";

    /// <summary>Returns the answer, or the first message of a stream.</summary>
    /// <exception cref="GrpcException">The call was refused.</exception>
    public async Task<IMessage?> SendAsync(GrpcChannel channel)
    {
        var path = $"/{Method.Service.FullName}/{Method.Name}";
        var options = new CallOptions { Timeout = Limit, Metadata = Token is null ? [] : [new("token", Token)] };
        if (!Method.IsServerStreaming)
        {
            return Method.OutputType.Parser.ParseFrom(await channel.CallAsync(path, Bytes, options));
        }

        // Messages are read as bytes, so the type does not matter.
        using var stream = channel.OpenStream(path, WatchResponse.Parser, options);
        await stream.WriteAsync(new RawMessage(Bytes));
        if (!Method.IsClientStreaming)
        {
            stream.CompleteWriting();
        }

        await foreach (var message in stream.ReadRawAsync())
        {
            return Method.OutputType.Parser.ParseFrom(message.Span);
        }

        return null;
    }

    /// <summary>Returns the answer or the error as text, without what differs between equal members.</summary>
    public async Task<string> AskAsync(GrpcChannel channel)
    {
        try
        {
            return await SendAsync(channel) is { } answer ? Comparable(answer) : NoMessage;
        }
        catch (GrpcException refused)
        {
            return $"{refused.Code}: {refused.Status.Message}";
        }
    }

    private static string Comparable(IMessage answer)
    {
        if (answer.Descriptor.FindFieldByName("header")?.Accessor.GetValue(answer) is ResponseHeader header)
        {
            (header.MemberId, header.RaftTerm) = (0, 0);
        }

        return answer switch
        {
            LeaseTimeToLiveResponse lease =>
                $"{lease.ID} {lease.GrantedTTL} {Math.Sign(lease.TTL)} {Sorted(lease.Keys.Select(key => key.ToBase64()))}",
            LeaseLeasesResponse list => $"leases {Sorted(list.Leases.Select(lease => $"{lease.ID}"))}",
            HashKVResponse hash => $"hash {hash.Hash} after {hash.CompactRevision}",
            AlarmResponse alarms => $"alarms {Sorted(alarms.Alarms.Select(alarm => $"{alarm}"))}",
            SnapshotResponse => "a part of a backup",
            _ => $"{answer}",
        };
    }

    private static string Sorted(IEnumerable<string> items) => string.Join(' ', items.Order(StringComparer.Ordinal));
}
