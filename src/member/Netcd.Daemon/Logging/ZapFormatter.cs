using System.Buffers;
using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Netcd.Daemon.Logging;

/// <summary>
/// Formats log entries like etcd. The template's text before its first placeholder is the message. Each placeholder
/// becomes a field, with its name in kebab case (<c>RemoteAddr</c> becomes <c>remote-addr</c>).
/// </summary>
internal static class ZapFormatter
{
    private static readonly ConcurrentDictionary<string, string> KebabNames = new(StringComparer.Ordinal);

    private static readonly JsonWriterOptions WriterOptions = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        SkipValidation = true,
    };

    /// <summary>Writes a line, including the line break.</summary>
    public static void Write(
        IBufferWriter<byte> output, bool console, DateTimeOffset time, LogLevel level, string caller, string message,
        IEnumerable<KeyValuePair<string, object?>> fields, Exception? exception)
    {
        var stamp = GoTime.Precise(time);
        if (console)
        {
            Encoding.UTF8.GetBytes($"{stamp}\t{LevelName(level)}\t{caller}\t{message}", output);
            var members = new ArrayBufferWriter<byte>();
            WriteObject(members, [], fields, exception);
            if (members.WrittenCount > "{}".Length)
            {
                Encoding.UTF8.GetBytes($"\t{SpacedJson.Of(Encoding.UTF8.GetString(members.WrittenSpan))}", output);
            }
        }
        else
        {
            WriteObject(
                output,
                [("level", LevelName(level)), ("ts", stamp), ("caller", caller), ("msg", message)],
                fields,
                exception);
        }

        output.Write("\n"u8);
    }

    /// <summary>Returns the constant text before the first placeholder of a template.</summary>
    public static string MessageOf(string template)
    {
        var brace = template.IndexOf('{');
        return (brace < 0 ? template : template[..brace]).TrimEnd(' ', ':');
    }

    public static string LevelName(LogLevel level) => level switch
    {
        LogLevel.Trace or LogLevel.Debug => "debug",
        LogLevel.Information => "info",
        LogLevel.Warning => "warn",
        LogLevel.Error => "error",
        _ => "fatal",
    };

    private static void WriteObject(
        IBufferWriter<byte> output, ReadOnlySpan<(string Name, string Value)> head,
        IEnumerable<KeyValuePair<string, object?>> fields, Exception? exception)
    {
        using var json = new Utf8JsonWriter(output, WriterOptions);
        json.WriteStartObject();
        foreach (var (name, value) in head)
        {
            json.WriteString(name, value);
        }

        foreach (var (name, value) in fields)
        {
            // The logging library adds the template itself to the fields under this name.
            if (name != "{OriginalFormat}")
            {
                json.WritePropertyName(KebabNames.GetOrAdd(name, ToKebab));
                WriteValue(json, value);
            }
        }

        if (exception is not null)
        {
            json.WriteString("error", exception.Message);
        }

        json.WriteEndObject();
    }

    private static void WriteValue(Utf8JsonWriter json, object? value)
    {
        switch (value)
        {
            case null:
                json.WriteNullValue();
                break;
            case string text:
                json.WriteStringValue(text);
                break;
            case bool flag:
                json.WriteBooleanValue(flag);
                break;
            case int or long or short or byte or uint or ulong or ushort:
                json.WriteRawValue(Convert.ToString(value, CultureInfo.InvariantCulture)!, skipInputValidation: true);
                break;
            case double number:
                json.WriteNumberValue(number);
                break;
            case TimeSpan duration:
                json.WriteStringValue(GoDuration.Format(duration));
                break;
            case DateTimeOffset moment:
                json.WriteStringValue(GoTime.Precise(moment.ToLocalTime()));
                break;
            case IEnumerable list:
                json.WriteStartArray();
                foreach (var item in list)
                {
                    WriteValue(json, item);
                }

                json.WriteEndArray();
                break;
            default:
                json.WriteStringValue(value.ToString());
                break;
        }
    }

    private static string ToKebab(string name)
    {
        var kebab = new StringBuilder(name.Length + 4);
        foreach (var c in name)
        {
            if (char.IsAsciiLetterUpper(c) && kebab.Length > 0)
            {
                kebab.Append('-');
            }

            kebab.Append(char.ToLowerInvariant(c));
        }

        return kebab.ToString();
    }
}
