namespace Netcd.Web.Gateway.Json;

/// <summary>A field of a message type, with the data for both directions of the conversion.</summary>
internal sealed class JsonField
{
    public required int Number { get; init; }

    /// <summary>The position of the field in its message type, less than 64.</summary>
    public required int Index { get; init; }

    /// <summary>The name in the .proto file, which responses use.</summary>
    public required byte[] Name { get; init; }

    /// <summary>The name in lower camel case. Requests may use it too, and error texts use it.</summary>
    public required string JsonName { get; init; }

    public required byte[] JsonNameBytes { get; init; }

    /// <summary>The name in quotes followed by a colon, ready to be written.</summary>
    public required byte[] Prefix { get; init; }

    public required GatewayFieldKind Kind { get; init; }

    public required bool IsRepeated { get; init; }

    /// <summary>The index of the oneof that contains the field; -1 for none.</summary>
    public required int OneofIndex { get; init; }

    /// <summary>The full name of that oneof; empty for none.</summary>
    public required string OneofName { get; init; }

    /// <summary>The shape of the message; not null for message fields.</summary>
    public GatewayMessageShape? Inner { get; internal set; }

    /// <summary>The values of the enum; not null for enum fields.</summary>
    public JsonEnum? Enum { get; init; }

    public uint Tag => ((uint)Number << 3) | (Kind switch
    {
        GatewayFieldKind.String or GatewayFieldKind.Bytes or GatewayFieldKind.Message => 2u,
        _ => 0u,
    });

    /// <summary>The type's name in Go's error texts.</summary>
    public string KindText => Kind switch
    {
        GatewayFieldKind.Bool => "bool",
        GatewayFieldKind.Int32 => "int32",
        GatewayFieldKind.Int64 => "int64",
        GatewayFieldKind.UInt32 => "uint32",
        GatewayFieldKind.UInt64 => "uint64",
        GatewayFieldKind.Enum => "enum",
        GatewayFieldKind.String => "string",
        GatewayFieldKind.Bytes => "bytes",
        _ => "message",
    };
}
