using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Proto.Election;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Lock;

namespace Netcd.Simulation.Clients.Transport;

/// <summary>A method as the <c>.proto</c> files describe it.</summary>
internal sealed class ApiMethod
{
    private static readonly ApiMethod[] All =
    [
        .. new[] { RpcReflection.Descriptor, LockReflection.Descriptor, ElectionReflection.Descriptor, Proto.Insight.NetcdReflection.Descriptor }
            .SelectMany(static file => file.Services).SelectMany(static service => service.Methods)
            .Select(static method => new ApiMethod(method)),
    ];

    private static readonly Dictionary<Type, ApiMethod> ByRequest = All.DistinctBy(static method => method._request)
        .ToDictionary(static method => method._request);

    private readonly Type _request;

    private ApiMethod(MethodDescriptor method)
    {
        _request = method.InputType.ClrType;
        Name = method.Name;
        Path = $"/{method.Service.FullName}/{method.Name}";
        Parser = method.OutputType.Parser;
        CountName = $"checked {Name}";
        LogField = InternalRaftRequest.Descriptor.Fields.InFieldNumberOrder()
            .FirstOrDefault(field => field.FieldType == FieldType.Message && field.MessageType == method.InputType)?.FieldNumber ?? 0;
    }

    public string Name { get; }

    public string Path { get; }

    /// <summary>Parses responses.</summary>
    public MessageParser Parser { get; }

    /// <summary>Its name in the tally.</summary>
    public string CountName { get; }

    /// <summary>The field of InternalRaftRequest that takes its request; 0 if there is none.</summary>
    public int LogField { get; }

    /// <summary>The first method that takes such a request.</summary>
    public static ApiMethod Of(IMessage request) => ByRequest[request.GetType()];

    public static ApiMethod Named(string name) => All.Single(method => method.Name == name);
}
