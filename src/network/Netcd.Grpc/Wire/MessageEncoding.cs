namespace Netcd.Grpc.Wire;

/// <summary>The compression of a call's messages.</summary>
public enum MessageEncoding
{
    Identity,
    Gzip,

    /// <summary>The client requested an encoding that the server does not support.</summary>
    Unknown,
}
