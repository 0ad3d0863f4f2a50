using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Base;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Http;

/// <summary>Passes each request through the guard, and then to a file or a query.</summary>
internal sealed class Dispatcher(ConsoleSource source, AccessGuard guard, Action<string> log, CancellationToken stop)
    : IHttpApplication<HttpContext>
{
    private const string Api = "/api/";

    private const string Policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
        + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
        + "require-trusted-types-for 'script'; trusted-types 'none'";

    private readonly Dictionary<string, ApiRoute> _routes =
        source.Routes().ToDictionary(static route => Api + route.Name, StringComparer.Ordinal);

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    public async Task ProcessRequestAsync(HttpContext context)
    {
        var headers = context.Response.Headers;
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers.CacheControl = "no-store";
        headers["Referrer-Policy"] = "no-referrer";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        var path = context.Request.Path.Value ?? "/";
        var wantsData = path.StartsWith(Api, StringComparison.Ordinal);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, context.RequestAborted);
        using var question = new Question(context, source, end.Token, stop);
        try
        {
            guard.Admit(context, wantsData);
            var route = wantsData ? _routes.GetValueOrDefault(path) : null;
            if (context.Request.Method != (route?.IsPost == true ? HttpMethods.Post : HttpMethods.Get))
            {
                throw new RefusalException(StatusCodes.Status405MethodNotAllowed, "invalid", "wrong method");
            }

            await (!wantsData ? Bundle.SendAsync(context)
                : route is null ? throw RefusalException.Missing("this source cannot answer that")
                : route.AnswerAsync(question));
        }
        catch (Exception problem) when (end.IsCancellationRequested)
        {
            if (problem is RefusalException { Kind: RefusalException.Partial })
            {
                log(VisibleText.Of(problem.Message));
            }

            // Without this, the answer would look complete.
            context.Abort();
        }
        catch (Exception problem)
        {
            await RefuseAsync(context, question, problem, wantsData);
        }
    }

    private async Task RefuseAsync(HttpContext context, Question question, Exception problem, bool wantsData)
    {
        if (source.Explain(problem) is not { } refusal)
        {
            log($"{VisibleText.Of(context.Request.Path.Value ?? "")}: {problem}");
            refusal = new RefusalException(StatusCodes.Status500InternalServerError, "internal", problem.Message);
        }

        if (!context.Response.HasStarted)
        {
            context.Response.StatusCode = refusal.Status;
        }

        if (wantsData)
        {
            await question.SendLineAsync(
                "error", new JsonObject { ["kind"] = refusal.Kind, ["message"] = refusal.Message });
            return;
        }

        context.Response.ContentType = "text/plain; charset=utf-8";
        await context.Response.WriteAsync(refusal.Message + "\n", question.Cancellation);
    }
}
