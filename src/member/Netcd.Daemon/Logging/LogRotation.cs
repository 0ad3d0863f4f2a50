using System.Text.Json;

namespace Netcd.Daemon.Logging;

/// <summary>
/// <c>--log-rotation-config-json</c>. Upstream: server/embed/config_logging.go, gopkg.in/natefinch/lumberjack.
/// </summary>
internal sealed record LogRotation
{
    private const int MaxSizeDefault = 100;

    /// <summary>Maximum size of a file in megabytes. A new file is started before it would be exceeded.</summary>
    public int MaxSize { get; init; }

    /// <summary>Number of days to keep old files; 0 for no limit.</summary>
    public int MaxAge { get; init; }

    /// <summary>Number of old files to keep; 0 for no limit.</summary>
    public int MaxBackups { get; init; }

    /// <summary>Whether the times in the names of old files are local times instead of UTC.</summary>
    public bool LocalTime { get; init; }

    /// <summary>Whether to compress old files.</summary>
    public bool Compress { get; init; }

    public long MaxBytes => (MaxSize == 0 ? MaxSizeDefault : MaxSize) * 1024L * 1024;

    /// <exception cref="FlagValueException">The text is not a valid configuration.</exception>
    public static LogRotation Parse(string json)
    {
        var place = "";
        try
        {
            using var document = JsonDocument.Parse(json);
            var rotation = new LogRotation();
            foreach (var field in document.RootElement.EnumerateObject())
            {
                // Like Go's decoder, ignore case.
                var name = field.Name.ToLowerInvariant();
                var wanted = name is "localtime" or "compress" ? "true or false" : "a whole number";
                place = $"{field.Name}: expected {wanted}, found {field.Value.GetRawText()}";
                rotation = name switch
                {
                    "maxsize" => rotation with { MaxSize = field.Value.GetInt32() },
                    "maxage" => rotation with { MaxAge = field.Value.GetInt32() },
                    "maxbackups" => rotation with { MaxBackups = field.Value.GetInt32() },
                    "localtime" => rotation with { LocalTime = field.Value.GetBoolean() },
                    "compress" => rotation with { Compress = field.Value.GetBoolean() },
                    _ => rotation,
                };
            }

            return rotation;
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException or FormatException)
        {
            var reason = place.Length > 0 ? place : problem.Message;
            throw new FlagValueException($"improperly formatted log rotation config: {reason}");
        }
    }
}
