using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Netcd.Api.Auth;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Inner;
using Netcd.Api.Metrics;
using Netcd.Api.Web;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Grpc.Server;
using Netcd.Grpc.Server.Calls;
using Netcd.Grpc.Server.Usage;
using Netcd.Server;
using Netcd.Web.Metrics;

namespace Netcd.Api;

/// <summary>
/// etcd's v3 API for a member: gRPC methods and HTTP endpoints, which a GrpcHost serves. Create it once, before the
/// member starts.
/// </summary>
public sealed class ApiServer : IDisposable
{
    private readonly ApiContext _api;
    private readonly WebEndpoints _web;

    /// <param name="member">The member. The API never blocks on it.</param>
    /// <param name="options">The settings.</param>
    /// <param name="metrics">The page for the metrics of the API and the member.</param>
    /// <param name="time">The clock for timers.</param>
    /// <param name="logger">Receives log lines for operators, but never keys or values.</param>
    /// <param name="observer">Receives the calls of the JSON gateway. The transport reports the others to it.</param>
    /// <param name="fatal">Is told if a call finds a broken invariant or damaged data.</param>
    public ApiServer(
        IMember member, ApiOptions options, MetricsPage metrics, TimeProvider time, ILogger logger,
        ICallObserver? observer = null, Action<Exception>? fatal = null)
    {
        _api = new ApiContext(member, options, new ApiMetrics(metrics), time, logger)
        {
            Observer = observer,
            Faults = new CallFaults(new HandlerFault(logger, fatal) { Damaged = StatusOf }),
        };
        member.OnBatchAnswered(AnswerBatch.FlushHere);
        member.Changes.JudgePromotionsBy(
            (token, cancellation) => _api.Callers.JudgeRootAsync(token, time, cancellation));
        Methods = new MethodTable([.. Handlers.All(_api, new InnerMethods(_api)), .. AuthMethods.All(_api)]);
        ServerMetrics.Add(_api);
        _api.Defragmentations.Follow(member.Defragmenter);
        _web = new WebEndpoints(_api, Methods);
    }

    public MethodTable Methods { get; }

    /// <inheritdoc cref="ApiOptions.Connections"/>
    public OpenConnections Connections => _api.Options.Connections;

    /// <summary>The paths that client listeners serve in addition to gRPC.</summary>
    internal IEnumerable<string> WebPaths => _web.Paths;

    /// <inheritdoc cref="HandlerFault.Damaged"/>
    public Status? StatusOf(CorruptionException damage) => DamageStatus.Of(_api.Member, damage);

    /// <summary>Answers requests on client listeners that are not gRPC calls.</summary>
    public Task HandleWebAsync(HttpContext context) => _web.HandleAsync(context);

    /// <summary>Answers requests on metrics listeners.</summary>
    public Task HandleMetricsAsync(HttpContext context) => _web.HandleMetricsAsync(context);

    public void Dispose()
    {
        _api.LeaderLoss.Dispose();
        _api.Access.Dispose();
        _api.KeyLimits?.Dispose();
    }
}
