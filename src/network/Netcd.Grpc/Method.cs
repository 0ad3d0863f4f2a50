namespace Netcd.Grpc;

/// <summary>A method of a gRPC service, with its handler.</summary>
public sealed class Method
{
    /// <summary>Creates a method with one request and one response.</summary>
    public Method(string service, string name, IUnaryHandler handler)
        : this(service, name)
    {
        ArgumentNullException.ThrowIfNull(handler);
        Unary = handler;
        IsWrite = handler.IsWrite;
    }

    /// <summary>Creates a method with a stream in one or both directions.</summary>
    public Method(string service, string name, IStreamHandler handler, bool clientStreaming, bool serverStreaming)
        : this(service, name)
    {
        Stream = handler;
        IsClientStreaming = clientStreaming;
        IsServerStreaming = serverStreaming;
    }

    private Method(string service, string name)
    {
        Service = service;
        Name = name;
        Path = $"/{service}/{name}";
    }

    public string Service { get; }

    public string Name { get; }

    /// <summary>The HTTP/2 <c>:path</c>, e.g. <c>/etcdserverpb.KV/Range</c>.</summary>
    public string Path { get; }

    /// <summary>The handler of a unary method; otherwise null.</summary>
    public IUnaryHandler? Unary { get; }

    /// <summary>The handler of a streaming method; otherwise null.</summary>
    public IStreamHandler? Stream { get; }

    /// <inheritdoc cref="IUnaryHandler.IsWrite"/>
    public bool IsWrite { get; }

    public bool IsClientStreaming { get; }

    public bool IsServerStreaming { get; }

    /// <summary>
    /// Whether calls end only when the client ends them, as with watches. A server that stops does not wait for such
    /// calls.
    /// </summary>
    public bool IsEndless { get; init; }
}
