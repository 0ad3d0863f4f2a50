using Microsoft.AspNetCore.Http;
using Netcd.Api.Calls;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Grpc.Server;
using Netcd.Web;
using Netcd.Web.Gateway;
using Netcd.Web.Metrics;
using Netcd.Web.Profiles;

namespace Netcd.Api.Web;

/// <summary>
/// Serves all requests that are not gRPC calls: the JSON gateway, health, version and metrics. Anything else gets 404.
/// Upstream: server/etcdserver/api/etcdhttp, server/embed/serve.go.
/// </summary>
internal sealed class WebEndpoints
{
    private const string GatewayPrefix = "/v3/";
    private const string OldGatewayPrefix = "/v3beta/";

    private readonly ApiContext _api;
    private readonly JsonGateway? _gateway;
    private readonly ProfileEndpoints _profiles = new();
    private readonly ClientAccess _access;
    private readonly ScrapeQueue _scrapes;

    // Handlers by their exact path: those of metrics listeners, and those that only client listeners have in addition.
    private readonly Dictionary<string, Func<HttpContext, Task>> _metrics = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Func<HttpContext, Task>> _pages = new(StringComparer.Ordinal);

    public WebEndpoints(ApiContext api, MethodTable methods)
    {
        _api = api;
        _gateway = api.Options.GatewayEnabled ? new JsonGateway(methods, GatewayOptions(api)) : null;
        _access = new ClientAccess(api.Member, api.Options, api.Logger);
        _scrapes = new ScrapeQueue(api.Metrics.Page);
        var health = new HealthEndpoint(api);
        _metrics.Add("/metrics", MetricsAsync);
        _metrics.Add("/health", http => GetAsync(http, health.HandleAsync));
        _metrics.Add(StateEndpoint.Path, http => GetAsync(http, one => StateEndpoint.HandleAsync(one, api)));
        var checks = new CheckEndpoint(api);
        foreach (var (path, what) in checks.ByPath)
        {
            _metrics.Add(path, http => GetAsync(http, one => checks.HandleAsync(one, what)));
        }

        _pages.Add("/version", http => GetAsync(http, VersionAsync));
        _pages.Add("/debug/vars", http => GetAsync(http, one => DebugVars.WriteAsync(one, api.Member)));
        if (api.Options.ProfilesEnabled)
        {
            _pages.Add(LogLevelEndpoint.Path, new LogLevelEndpoint(api.Options).HandleAsync);
        }
    }

    /// <summary>All paths that client listeners serve. A folder stands for everything below it.</summary>
    internal IEnumerable<string> Paths =>
    [
        .. _gateway?.Paths ?? [], .. _metrics.Keys, .. _pages.Keys,
        .. _api.Options.ProfilesEnabled ? new[] { ProfileEndpoints.Prefix } : [],
    ];

    /// <summary>Serves the endpoints of client listeners. As in etcd, they wait until the member serves.</summary>
    public Task HandleAsync(HttpContext context) =>
        _api.Member.State.Admission is { IsCompleted: false } admission && WebPath.Of(context) != StateEndpoint.Path
            ? HoldAsync(context, admission)
            : RouteAsync(context);

    /// <summary>Serves the endpoints of <c>--listen-metrics-urls</c>: only health, metrics and the state.</summary>
    public Task HandleMetricsAsync(HttpContext context)
    {
        var path = WebPath.Of(context);
        return WebPath.FindBetter(path, static _ => false) is { } better
            ? WebPath.RedirectAsync(context, better)
            : HandleMetricsAsync(context, path);
    }

    private async Task HoldAsync(HttpContext context, Task admission)
    {
        await admission.WaitAsync(context.RequestAborted);
        await RouteAsync(context);
    }

    private Task RouteAsync(HttpContext context)
    {
        var path = WebPath.Of(context);
        if (path.StartsWith(OldGatewayPrefix, StringComparison.Ordinal))
        {
            path = string.Concat(GatewayPrefix, path.AsSpan(OldGatewayPrefix.Length));
        }

        // Clients of the gateway go to another member after a lost connection, but not after an answer.
        if (!_api.Member.State.IsServing && path.StartsWith(GatewayPrefix, StringComparison.Ordinal))
        {
            context.Abort();
            return Task.CompletedTask;
        }

        if (_access.TryAnswer(context, path, out var answer))
        {
            return answer;
        }

        if (WebPath.FindBetter(path, IsFolder) is { } better)
        {
            return WebPath.RedirectAsync(context, better);
        }

        return _pages.TryGetValue(path, out var page) ? page(context)
            : _gateway is not null && path.StartsWith(GatewayPrefix, StringComparison.Ordinal)
                ? _gateway.AnswerAsync(context, path)
            : _api.Options.ProfilesEnabled && ProfileEndpoints.Serves(path) ? _profiles.HandleAsync(context, path)
            : HandleMetricsAsync(context, path);
    }

    private Task HandleMetricsAsync(HttpContext context, string path) =>
        _metrics.TryGetValue(path, out var page) ? page(context) : WebErrors.NotFoundAsync(context);

    private static JsonGatewayOptions GatewayOptions(ApiContext api) => new()
    {
        MaxRequestBytes = api.Options.MaxRequestBytes,
        Time = api.Time,
        Observer = api.Observer,
        Fault = api.Faults.Answer,
        HasErrorField = () => ServerVersion.IsLower(api.Member.ClusterVersion, "3.6.0"),
    };

    // Whether there are endpoints below the path, but none at the path itself.
    private bool IsFolder(string path) =>
        (path == "/v3" && _gateway is not null) || (path == "/debug/pprof" && _api.Options.ProfilesEnabled);

    private static Task GetAsync(HttpContext context, Func<HttpContext, Task> handle) =>
        context.Request.Method == HttpMethods.Get ? handle(context) : WebErrors.MethodNotAllowedAsync(context);

    private static bool AcceptsGzip(HttpRequest request) =>
        request.GetTypedHeaders().AcceptEncoding.Any(
            static one => one.Value.Equals("gzip", StringComparison.OrdinalIgnoreCase) && one.Quality is not 0);

    private Task VersionAsync(HttpContext context)
    {
        var cluster = _api.Member.ClusterVersion.Length == 0 ? "not_decided" : _api.Member.ClusterVersion;
        var storage = _api.Member.StorageVersion.Length == 0 ? "unknown" : _api.Member.StorageVersion;
        context.Response.ContentType = "application/json";
        var text = $$"""{"etcdserver":"{{ServerVersion.Text}}","etcdcluster":"{{cluster}}","storage":"{{storage}}"}""";
        return WebErrors.WriteAsync(context, text);
    }

    private async Task MetricsAsync(HttpContext context)
    {
        // Go answers CONNECT too. Kestrel does not allow a body in that response.
        if (HttpMethods.IsConnect(context.Request.Method))
        {
            await WebErrors.MethodNotAllowedAsync(context);
            return;
        }

        var asOpenMetrics = ScrapeFormat.IsOpenMetrics(context.Request);
        var asGzip = AcceptsGzip(context.Request);
        var page = await _scrapes.WriteAsync(asOpenMetrics, asGzip).WaitAsync(context.RequestAborted);

        // Thousands of scrapes may get this page at once, and probes must not wait until it is sent to all of them.
        await Workers.Web;
        context.Response.ContentType = asOpenMetrics ? OpenMetricsText.ContentType : MetricsPage.ContentType;
        if (asGzip)
        {
            context.Response.Headers.ContentEncoding = "gzip";
        }
        else
        {
            context.Response.ContentLength = page.Length;
        }

        await context.Response.Body.WriteAsync(page, context.RequestAborted);
    }
}
