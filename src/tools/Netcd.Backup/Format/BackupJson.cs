using System.Text.Json.Serialization;

namespace Netcd.Backup.Format;

/// <summary>Generated code that reads and writes the JSON in a backup.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(BackupHead))]
[JsonSerializable(typeof(SegmentHeader))]
internal sealed partial class BackupJson : JsonSerializerContext;
