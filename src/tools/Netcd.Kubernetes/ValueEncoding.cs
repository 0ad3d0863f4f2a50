namespace Netcd.Kubernetes;

/// <summary>The format in which an API server stored a value.</summary>
public enum ValueEncoding
{
    /// <summary>A <c>k8s\0</c> envelope with a protobuf message, for most built-in kinds.</summary>
    Protobuf,

    /// <summary>JSON, for custom resources, their definitions and API services.</summary>
    Json,

    /// <summary>CBOR, for custom resources in clusters that turn it on.</summary>
    Cbor,

    /// <summary>Encrypted bytes, which only the API server can decrypt.</summary>
    Encrypted,
}
