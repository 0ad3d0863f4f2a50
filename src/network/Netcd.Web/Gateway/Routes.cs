using Google.Protobuf.Reflection;
using Netcd.Grpc;
using Netcd.Web.Gateway.Json;

namespace Netcd.Web.Gateway;

/// <summary>Maps the paths of the gateway to gRPC methods. The paths are marks in the .proto files.</summary>
internal sealed partial class Routes
{
    private readonly Dictionary<string, Route> _byPath = new(StringComparer.Ordinal);
    private readonly Dictionary<string, GatewayMessageShape> _shapes = new(StringComparer.Ordinal);
    private readonly MethodTable _methods;

    public Routes(MethodTable methods)
    {
        _methods = methods;
        AddAll();
    }

    public IReadOnlyDictionary<string, Route> All => _byPath;

    public Route? Find(string path) => _byPath.GetValueOrDefault(path);

    private partial void AddAll();

    private void Add(string path, string method, MessageDescriptor request, MessageDescriptor response) =>
        _byPath.Add(path, new Route(
            method,
            _methods.TryGet(method, out var found) ? found : null,
            GatewayMessageShape.Of(request, _shapes),
            GatewayMessageShape.Of(response, _shapes)));
}
