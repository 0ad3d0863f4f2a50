using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Netcd.Client;

/// <summary>
/// Registers an <see cref="EtcdClient"/> as a singleton that uses the container's logging and metrics. The container
/// disposes the client, and must itself be disposed asynchronously, as hosts do.
/// </summary>
/// <example>
/// <code>
/// builder.Services.AddEtcdClient("http://127.0.0.1:2379");
/// </code>
/// </example>
public static class EtcdServiceCollectionExtensions
{
    /// <summary>Registers a client with default options.</summary>
    public static IServiceCollection AddEtcdClient(this IServiceCollection services, params string[] endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        return services.AddEtcdClient(_ => new EtcdClientOptions { Endpoints = endpoints });
    }

    /// <summary>Registers a client whose options are made when it is first needed.</summary>
    public static IServiceCollection AddEtcdClient(
        this IServiceCollection services, Func<IServiceProvider, EtcdClientOptions> options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return services.AddSingleton(provider => Create(provider, options(provider)));
    }

    /// <summary>Registers a client under a service key, for programs that use several clusters.</summary>
    public static IServiceCollection AddKeyedEtcdClient(
        this IServiceCollection services, object serviceKey, Func<IServiceProvider, EtcdClientOptions> options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return services.AddKeyedSingleton(serviceKey, (provider, _) => Create(provider, options(provider)));
    }

    private static EtcdClient Create(IServiceProvider provider, EtcdClientOptions options) => new(
        options.Observer is null
            ? options.WithTelemetry(provider.GetService<ILoggerFactory>(), provider.GetService<IMeterFactory>())
            : options);
}
