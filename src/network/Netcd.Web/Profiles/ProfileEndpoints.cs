using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Netcd.Web.Profiles;

/// <summary>
/// <c>/debug/pprof/</c>: serves .NET's counterparts of Go's profiles under the same names. Pages are text. Recordings
/// are <c>.nettrace</c> files for PerfView, Visual Studio, speedscope (after dotnet-trace convert) or dotnet-trace
/// report. docs/guides/profiling.md describes each of them.
/// </summary>
public sealed class ProfileEndpoints
{
    /// <summary>The folder of all profiles.</summary>
    public const string Prefix = "/debug/pprof/";

    private const int SecondsDefault = 30;
    private const int SecondsMax = 600;

    // A native program records addresses without the names of methods and types, and lock waits without stacks.
    private static readonly bool IsNative = !RuntimeFeature.IsDynamicCodeSupported;

    private static readonly Dictionary<string, Recording> Recordings = new(StringComparer.Ordinal)
    {
        ["profile"] = new("stacks of all threads, taken every millisecond", EventProvider.Samples, NeedsNames: true),
        ["trace"] = new(
            "garbage collections, threads, lock contention and exceptions", EventProvider.Events, NeedsNames: false),
        ["allocs"] = new("sampled allocations", EventProvider.Allocations, NeedsNames: true),
        ["block"] = new("lock contention", EventProvider.Contention, NeedsNames: true),
        ["mutex"] = new("lock contention", EventProvider.Contention, NeedsNames: true),
    };

    private static readonly Dictionary<string, (string About, Func<HttpContext, string> Write)> Pages =
        new(StringComparer.Ordinal)
        {
            ["cmdline"] = ("the command line", _ => string.Join('\0', ShownCommandLine.Read())),
            ["heap"] = ("the managed heap; gc=1 runs a garbage collection first", HeapPage.Write),
            ["goroutine"] = ("threads and the thread pool", _ => ThreadsPage.Write()),
            ["threadcreate"] = ("threads and the thread pool", _ => ThreadsPage.Write()),
            ["symbol"] = ("empty, because recordings contain the symbols", _ => "num_symbols: 0\n"),
        };

    // 1 while a recording is running. There is only one at a time, because each slows the process down.
    private int _isRecording;

    /// <summary>Whether this object serves the path. The caller redirects the folder's path without a slash.</summary>
    public static bool Serves(string path) => path.StartsWith(Prefix, StringComparison.Ordinal);

    public Task HandleAsync(HttpContext context, string path)
    {
        var name = path[Prefix.Length..];
        if (name.Length == 0)
        {
            context.Response.ContentType = "text/html; charset=utf-8";
            return WebErrors.WriteAsync(context, Index());
        }

        if (Recordings.TryGetValue(name, out var recording))
        {
            return recording.NeedsNames && IsNative
                ? WebErrors.ErrorAsync(
                    context,
                    StatusCodes.Status501NotImplemented,
                    $"Could not enable {name}: it needs a program built with NETCD_NATIVE=no ./publish")
                : RecordAsync(context, name, recording.Events);
        }

        if (!Pages.TryGetValue(name, out var page))
        {
            return WebErrors.ErrorAsync(context, StatusCodes.Status404NotFound, "Unknown profile");
        }

        context.Response.ContentType = "text/plain; charset=utf-8";
        context.Response.Headers.XContentTypeOptions = "nosniff";
        return WebErrors.WriteAsync(context, page.Write(context));
    }

    private static string Index()
    {
        var html = new StringBuilder("<html>\n<head>\n<title>/debug/pprof/</title>\n</head>\n<body>\n");
        html.Append("/debug/pprof/\n<ul>\n");
        foreach (var (name, about) in Pages.Select(page => (page.Key, page.Value.About)))
        {
            html.Append(CultureInfo.InvariantCulture, $"<li><a href=\"{name}\">{name}</a>: {about}</li>\n");
        }

        foreach (var (name, about) in Recordings
            .Where(item => !item.Value.NeedsNames || !IsNative)
            .Select(item => (item.Key, item.Value.About)))
        {
            html.Append(
                CultureInfo.InvariantCulture,
                $"<li><a href=\"{name}?seconds=10\">{name}</a>: {about}, as a .nettrace file; seconds=N</li>\n");
        }

        return html.Append("</ul>\n</body>\n</html>\n").ToString();
    }

    private static TimeSpan Duration(HttpContext context)
    {
        var text = context.Request.Query["seconds"].ToString();
        var isGiven = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds);
        return TimeSpan.FromSeconds(isGiven && seconds > 0 ? Math.Min(seconds, SecondsMax) : SecondsDefault);
    }

    private async Task RecordAsync(HttpContext context, string name, IReadOnlyList<EventProvider> providers)
    {
        if (Interlocked.Exchange(ref _isRecording, 1) == 1)
        {
            var refusal = $"Could not enable {name}: another recording is running";
            await WebErrors.ErrorAsync(context, StatusCodes.Status500InternalServerError, refusal);
            return;
        }

        try
        {
            using var recording = await EventPipeRecording.StartAsync(providers, context.RequestAborted);
            context.Response.ContentType = "application/octet-stream";
            context.Response.Headers.XContentTypeOptions = "nosniff";
            context.Response.Headers.ContentDisposition = $"attachment; filename=\"{name}.nettrace\"";
            var stop = StopAfterAsync(recording, Duration(context), context.RequestAborted);
            await CopyAsync(recording, context);
            await stop;
        }
        catch (IOException problem) when (!context.Response.HasStarted)
        {
            await WebErrors.ErrorAsync(
                context, StatusCodes.Status500InternalServerError, $"Could not enable {name}: {problem.Message}");
        }
        finally
        {
            Volatile.Write(ref _isRecording, 0);
        }
    }

    // If a recording were not stopped, it would continue after its reader has disconnected, until the runtime notices
    // the closed socket at its next write.
    private static async Task StopAfterAsync(
        EventPipeRecording recording, TimeSpan duration, CancellationToken cancellation)
    {
        await Task.Delay(duration, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await recording.StopAsync(CancellationToken.None);
    }

    private static async Task CopyAsync(EventPipeRecording recording, HttpContext context)
    {
        var buffer = new byte[64 * 1024];
        while (await recording.ReadAsync(buffer, CancellationToken.None) is > 0 and var read)
        {
            // If the client has disconnected, keep reading, so that the recording can be stopped.
            if (!context.RequestAborted.IsCancellationRequested)
            {
                await context.Response.Body.WriteAsync(buffer.AsMemory(0, read), CancellationToken.None);
            }
        }
    }

    private sealed record Recording(string About, IReadOnlyList<EventProvider> Events, bool NeedsNames);
}
