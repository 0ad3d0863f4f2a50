using System.Text;
using Netcd.Base.GoSyntax;

namespace Netcd.CommandLine.Output;

/// <summary>
/// Formats log lines of the tools like Go's zap: JSON in etcdctl, columns in etcdutl. Only the format must match
/// upstream. The caller has the same name as upstream, because people search for it.
/// </summary>
public static class LogLine
{
    /// <summary><c>{"level":"warn","ts":"…","logger":"…","caller":"…","msg":"…",fields}</c></summary>
    public static string Json(
        DateTimeOffset now, string level, string logger, string caller, string message,
        Action<GoJsonWriter>? fields = null)
    {
        var json = new GoJsonWriter().BeginObject();
        json.Name("level").String(level);
        json.Name("ts").String(GoTime.Precise(now));
        if (logger.Length > 0)
        {
            json.Name("logger").String(logger);
        }

        json.Name("caller").String(caller);
        json.Name("msg").String(message);
        fields?.Invoke(json);
        return json.EndObject().ToString();
    }

    /// <summary><c>2026-11-22T07:30:16Z&#9;info&#9;caller&#9;message&#9;{fields}</c></summary>
    public static string Columns(
        DateTimeOffset now, string level, string caller, string message, Action<GoJsonWriter>? fields = null)
    {
        var line = new StringBuilder(GoTime.Short(now));
        line.Append('\t').Append(level).Append('\t').Append(caller).Append('\t').Append(message);
        if (fields is not null)
        {
            var json = new GoJsonWriter().BeginObject();
            fields(json);
            line.Append('\t').Append(SpacedJson.Of(json.EndObject().ToString()));
        }

        return line.ToString();
    }
}
