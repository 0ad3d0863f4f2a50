using System.Text.Json.Serialization;

namespace Netcd.Doctor.Observed;

/// <summary>Generated code that reads and writes saved observations.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UseStringEnumConverter = true)]
[JsonSerializable(typeof(Observations))]
internal sealed partial class ObservationJson : JsonSerializerContext;
