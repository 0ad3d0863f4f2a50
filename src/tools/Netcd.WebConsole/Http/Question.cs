using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Reading;
using Netcd.Live;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Http;

/// <summary>One request for data: its parameters, what it reads from, and its answer. Not thread safe.</summary>
/// <remarks>
/// The answer is lines of JSON, each with one member: <c>progress</c>, <c>warning</c>, <c>answer</c> or <c>error</c>.
/// A later answer replaces or continues an earlier one.
/// </remarks>
internal sealed class Question(
    HttpContext context, ConsoleSource source, CancellationToken cancellation, CancellationToken stop) : IDisposable
{
    // YAML takes several times the room of the largest usual value, 1.5 MiB.
    private const int BodyBytesMax = 16 << 20;

    private readonly List<string> _warnings = [];
    private readonly Stack<Action> _releases = [];

    /// <summary>The console's source, or its backup if the parameter <c>backup</c> is set.</summary>
    public ConsoleSource Source => !Has("backup") ? source
        : source.Second ?? throw RefusalException.Missing("the console was started without a backup: give --from");

    /// <summary>The same text for questions that ask the same.</summary>
    public string Identity => context.Request.Path.Value + '?' + string.Join(
        '&',
        (context.Request.QueryString.Value ?? "").TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Where(static part => !part.StartsWith("fresh=", StringComparison.Ordinal)));

    public bool HasWarnings => _warnings.Count > 0;

    /// <summary>Canceled when the page no longer waits, or the console stops.</summary>
    public CancellationToken Cancellation => cancellation;

    /// <summary>Canceled only when the console stops.</summary>
    public CancellationToken Stop => stop;

    /// <summary>The parameter <c>rev</c>; 0 means the latest.</summary>
    public long Revision => Number("rev");

    public static JsonArray List<T>(IEnumerable<T> items, Func<T, JsonNode?> convert) =>
        new([.. items.Select(convert)]);

    public static JsonArray List(IEnumerable<string?> texts) => List(texts, static text => text);

    public byte[] Bytes(string name) => UrlKey.Find(context.Request.QueryString.Value ?? "", name);

    public string Text(string name) => Encoding.UTF8.GetString(Bytes(name));

    public bool Has(string name) => Text(name) is not ("" or "0");

    public long Number(string name) => Text(name) is not { Length: > 0 } text ? 0
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : throw RefusalException.Invalid($"{name} must be a whole number");

    /// <summary>The parameter <c>key</c>, which must be there.</summary>
    public byte[] Key() =>
        Bytes("key") is { Length: > 0 } key ? key : throw RefusalException.Invalid("the key is missing");

    /// <summary>Reads the request's body. The server refuses any body that is not read in this way.</summary>
    public async Task<byte[]> ReadBodyAsync()
    {
        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = BodyBytesMax;
        using var body = new MemoryStream();
        try
        {
            await context.Request.Body.CopyToAsync(body, cancellation);
            return body.ToArray();
        }
        catch (BadHttpRequestException problem)
        {
            throw new RefusalException(
                problem.StatusCode, "invalid", $"the request is incomplete, or larger than {BodyBytesMax >> 20} MiB");
        }
    }

    /// <summary>Returns the store as it is stored. It is this question's until the question ends.</summary>
    /// <param name="isScan">Whether the question may read much. Few of those run at a time.</param>
    public async Task<IStoreReader> BorrowAsync(bool isScan)
    {
        if (isScan)
        {
            await WaitAsync(source.Scans);
        }

        await WaitAsync(source.Reads);
        return await Source.BorrowAsync(this);
    }

    /// <summary>Returns the store, with decryption, reports of progress, and pauses that spare a cluster.</summary>
    public async Task<IStoreReader> OpenAsync(bool isScan = false) => Wrap(await BorrowAsync(isScan));

    public IStoreReader Wrap(IStoreReader store) => new DecryptingReader(
        new PacedReader(store, rests: store is ClusterReader, read => SendLineAsync("progress", read)),
        source.Objects.Encryption);

    /// <summary>Runs an action when the question ends.</summary>
    public void AtEnd(Action release) => _releases.Push(release);

    /// <summary>Adds a warning, which is sent before the next answer.</summary>
    public void Warn(string text) => _warnings.Add(text);

    /// <param name="answer">The data.</param>
    /// <param name="command">The line for a shell that gives the same answer; null if there is none.</param>
    public async Task SendAsync(JsonObject answer, string? command)
    {
        foreach (var warning in _warnings.Distinct(StringComparer.Ordinal))
        {
            await SendLineAsync("warning", warning);
        }

        _warnings.Clear();
        answer["command"] = command;
        await SendLineAsync("answer", answer);
    }

    public async Task SendLineAsync(string name, JsonNode content)
    {
        var response = context.Response;
        if (!response.HasStarted)
        {
            response.ContentType = "application/x-ndjson";
            await response.StartAsync(cancellation);
        }

        await using (var writer = new Utf8JsonWriter(response.BodyWriter))
        {
            writer.WriteStartObject();
            writer.WritePropertyName(name);
            content.WriteTo(writer);
            writer.WriteEndObject();
        }

        await response.BodyWriter.WriteAsync("\n"u8.ToArray(), cancellation);
    }

    public void Dispose()
    {
        while (_releases.TryPop(out var release))
        {
            release();
        }
    }

    /// <summary>Waits for a turn, which lasts until the question ends.</summary>
    public async Task WaitAsync(SemaphoreSlim turns)
    {
        await turns.WaitAsync(cancellation);
        AtEnd(() => turns.Release());
    }
}
