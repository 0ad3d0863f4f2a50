using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Netcd.Client;

/// <summary>
/// Registers a singleton as <see cref="EtcdClient"/> and as <see cref="IEtcdClient"/>. It uses the container's logging
/// and metrics, and the container disposes it.
/// </summary>
/// <example>
/// <code>
/// builder.Services.AddEtcdClient("http://127.0.0.1:2379");
/// </code>
/// </example>
public static class EtcdServiceCollectionExtensions
{
    /// <summary>Registers a client for a list of endpoints, or for one connection string.</summary>
    public static IServiceCollection AddEtcdClient(this IServiceCollection services, params string[] endpoints)
    {
        var options = EtcdClientOptions.From(endpoints);
        return services.AddEtcdClient(_ => options);
    }

    /// <summary>Registers a client whose options are made when it is first needed.</summary>
    public static IServiceCollection AddEtcdClient(
        this IServiceCollection services, Func<IServiceProvider, EtcdClientOptions> options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return services.AddSingleton(provider => Create(provider, options(provider)))
            .AddSingleton<IEtcdClient>(static provider => provider.GetRequiredService<EtcdClient>());
    }

    /// <summary>Registers a client under a service key, for programs that use several clusters.</summary>
    public static IServiceCollection AddKeyedEtcdClient(
        this IServiceCollection services, object serviceKey, Func<IServiceProvider, EtcdClientOptions> options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return services.AddKeyedSingleton(serviceKey, (provider, _) => Create(provider, options(provider)))
            .AddKeyedSingleton<IEtcdClient>(
                serviceKey, static (provider, key) => provider.GetRequiredKeyedService<EtcdClient>(key));
    }

    private static EtcdClient Create(IServiceProvider provider, EtcdClientOptions options) => new(
        options.Observer is null
            ? options.WithTelemetry(provider.GetService<ILoggerFactory>(), provider.GetService<IMeterFactory>())
            : options);
}
