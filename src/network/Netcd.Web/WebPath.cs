using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Netcd.Web;

/// <summary>
/// Returns request paths like Go's http.ServeMux: completely decoded, including slashes, and redirected to their
/// shortest form. ASP.NET Core's own path contains encoded slashes and has already been shortened.
/// </summary>
public static class WebPath
{
    public static string Of(HttpContext context)
    {
        var target = context.Features.Get<IHttpRequestFeature>()?.RawTarget ?? "";
        if (!target.StartsWith('/'))
        {
            return context.Request.Path.Value ?? "";
        }

        var query = target.IndexOf('?', StringComparison.Ordinal);
        var path = query < 0 ? target : target[..query];
        return path.Contains('%', StringComparison.Ordinal) ? Uri.UnescapeDataString(path) : path;
    }

    /// <summary>Returns the path to redirect a request to; null for none (cleanPath in net/http server.go).</summary>
    /// <param name="path">The decoded path.</param>
    /// <param name="isFolder">Whether there are endpoints only below a path, after a slash.</param>
    public static string? FindBetter(string path, Func<string, bool> isFolder)
    {
        if (isFolder(path))
        {
            return path + "/";
        }

        if (!path.Contains("//", StringComparison.Ordinal) && !path.Contains("/.", StringComparison.Ordinal))
        {
            return null;
        }

        var clean = Clean(path);
        return clean == path ? null : clean;
    }

    public static Task RedirectAsync(HttpContext context, string path)
    {
        var location = new PathString(path).ToUriComponent() + context.Request.QueryString;
        context.Response.StatusCode = StatusCodes.Status301MovedPermanently;
        context.Response.Headers.Location = location;
        if (!HttpMethods.IsGet(context.Request.Method) && !HttpMethods.IsHead(context.Request.Method))
        {
            return WebErrors.WriteAsync(context, "");
        }

        context.Response.ContentType = "text/html; charset=utf-8";
        return WebErrors.WriteAsync(
            context,
            $"<a href=\"{System.Net.WebUtility.HtmlEncode(location)}\">Moved Permanently</a>.\n\n");
    }

    private static string Clean(string path)
    {
        var parts = new List<string>();
        foreach (var part in path.Split('/'))
        {
            if (part == ".." && parts.Count > 0)
            {
                parts.RemoveAt(parts.Count - 1);
            }
            else if (part is not ("" or "." or ".."))
            {
                parts.Add(part);
            }
        }

        var clean = new StringBuilder().AppendJoin('/', parts.Prepend(""));
        if (clean.Length == 0 || path.EndsWith('/'))
        {
            clean.Append('/');
        }

        return clean.ToString();
    }
}
