using Microsoft.Extensions.Logging;

namespace Netcd.Api.Calls;

/// <summary>
/// Writes log lines whose field names are etcd's. The logging library's templates do not allow such names.
/// </summary>
internal static class StructuredLog
{
    public static void Write(
        ILogger logger, LogLevel level, string message, params IReadOnlyList<KeyValuePair<string, object?>> fields)
    {
        if (logger.IsEnabled(level))
        {
            KeyValuePair<string, object?>[] state = [.. fields, new("{OriginalFormat}", message)];
            logger.Log(
                level, default, state, null,
                static (fields, _) => fields[^1].Value as string ?? "");
        }
    }
}
