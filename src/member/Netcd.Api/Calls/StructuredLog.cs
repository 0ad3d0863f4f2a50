using Microsoft.Extensions.Logging;

namespace Netcd.Api.Calls;

/// <summary>
/// Writes log lines whose field names are etcd's. The logging library's templates do not allow such names.
/// </summary>
internal static class StructuredLog
{
    public static void Write(
        ILogger logger, LogLevel level, string message, params IReadOnlyList<(string Key, object? Value)> fields)
    {
        if (logger.IsEnabled(level))
        {
            KeyValuePair<string, object?> format = new("{OriginalFormat}", message);
            KeyValuePair<string, object?>[] state =
                [.. fields.Select(static one => KeyValuePair.Create(one.Key, one.Value)), format];
            logger.Log(
                level, default, state, null,
                static (fields, _) => fields[^1].Value as string ?? "");
        }
    }
}
