using System.IO.Compression;
using Microsoft.AspNetCore.Http;

namespace Netcd.WebConsole.Http;

/// <summary>The files of the page, which are embedded in compressed form.</summary>
internal static class Bundle
{
    private const string Page = "index.html";

    public static bool Exists => typeof(Bundle).Assembly.GetManifestResourceInfo($"{Page}.gz") is not null;

    /// <summary>Sends a file. A path without a dot is a view, which the page itself finds.</summary>
    public static async Task SendAsync(HttpContext context)
    {
        var path = context.Request.Path.Value ?? "/";
        var name = path.Contains('.', StringComparison.Ordinal) ? path[1..] : Page;
        await using var file = typeof(Bundle).Assembly.GetManifestResourceStream($"{name}.gz")
            ?? throw RefusalException.Missing("there is no such file");
        context.Response.ContentType = Path.GetExtension(name) switch
        {
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "text/html; charset=utf-8",
        };
        if (context.Request.Headers.AcceptEncoding.ToString().Contains("gzip", StringComparison.Ordinal))
        {
            context.Response.Headers.ContentEncoding = "gzip";
            context.Response.ContentLength = file.Length;
            await file.CopyToAsync(context.Response.Body, context.RequestAborted);
            return;
        }

        await using var plain = new GZipStream(file, CompressionMode.Decompress);
        await plain.CopyToAsync(context.Response.Body, context.RequestAborted);
    }
}
