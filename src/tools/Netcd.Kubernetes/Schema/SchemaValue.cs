namespace Netcd.Kubernetes.Schema;

/// <summary>
/// The type of a field's value. Most special types are messages in protobuf and plain values in JSON.
/// </summary>
internal enum SchemaValue
{
    Text,
    Int32,
    Int64,
    Bool,
    Double,

    /// <summary>Bytes; Base64 in JSON.</summary>
    Bytes,

    /// <summary>A message with seconds and nanoseconds; text with whole seconds in JSON.</summary>
    Time,

    /// <summary>A message with seconds and nanoseconds; text with microseconds in JSON.</summary>
    MicroTime,

    /// <summary>A message with nanoseconds; text such as <c>1m30s</c> in JSON.</summary>
    Duration,

    /// <summary>A message with text such as <c>500m</c>; only the text in JSON.</summary>
    Quantity,

    /// <summary>A message with a number and a text; one of them in JSON.</summary>
    IntOrString,

    /// <summary>A message with bytes that contain JSON.</summary>
    Json,

    /// <summary>A message with a list of texts; only the list in JSON.</summary>
    Texts,

    /// <summary>A message that is in the table.</summary>
    Message,
}
