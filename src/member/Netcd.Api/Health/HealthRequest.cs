using System.Text;
using System.Text.Unicode;
using Netcd.Api.Wire;
using Netcd.Base.Protobuf;

namespace Netcd.Api.Health;

/// <summary>
/// Parses grpc.health.v1.HealthCheckRequest like google.golang.org/protobuf: a field with another wire type counts as
/// unknown, and strings must be valid UTF-8.
/// </summary>
internal static class HealthRequest
{
    private const string Malformed = "proto: cannot parse invalid wire-format data";

    /// <summary>Checks a message. Every form can be parsed as it is.</summary>
    public static WireVerdict Check(ReadOnlySpan<byte> message) =>
        new(TryParse(message, out _, out var problem) ? null : problem, Depth: 0, IsCanonical: true);

    /// <summary>Parses a message. Returns false with the decoder's text if it is malformed.</summary>
    public static bool TryParse(ReadOnlySpan<byte> message, out string service, out string problem)
    {
        service = "";
        problem = "";
        try
        {
            var reader = new ProtoReader(message);
            while (reader.TryReadTag(out var field, out var wireType))
            {
                if (field != 1 || wireType != WireType.Bytes)
                {
                    reader.Skip(wireType);
                    continue;
                }

                var bytes = reader.ReadBytes(wireType);
                if (!Utf8.IsValid(bytes))
                {
                    problem = "string field contains invalid UTF-8";
                    return false;
                }

                service = Encoding.UTF8.GetString(bytes);
            }

            return true;
        }
        catch (ProtoException)
        {
            problem = Malformed;
            return false;
        }
    }
}
