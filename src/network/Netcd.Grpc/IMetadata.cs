namespace Netcd.Grpc;

/// <summary>Request metadata. Keys are in lower case. Valid only until the handler's method returns.</summary>
public interface IMetadata
{
    /// <summary>Returns the first value of a key.</summary>
    bool TryGetValue(string key, out ReadOnlySpan<byte> value);
}
