namespace Netcd.Web.Gateway.Json;

/// <summary>The type of a field, which determines its format in JSON and on the wire.</summary>
internal enum GatewayFieldKind
{
    Bool,
    Int32,
    Int64,
    UInt32,
    UInt64,
    Enum,
    String,
    Bytes,
    Message,
}
