using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Netcd.Client;

namespace Netcd.Extensions.Caching;

/// <summary>Adds a cache in etcd to a program's services.</summary>
public static class EtcdCacheExtensions
{
    /// <summary>Registers an <see cref="IDistributedCache"/>. The client comes from <c>AddEtcdClient</c>.</summary>
    public static IServiceCollection AddEtcdCache(this IServiceCollection services, EtcdCacheOptions? options = null)
    {
        options ??= new EtcdCacheOptions();
        if (string.IsNullOrEmpty(options.Prefix))
        {
            throw new ArgumentException("The prefix must not be empty.", nameof(options));
        }

        return services.AddSingleton<IDistributedCache>(provider => new EtcdCache(
            options.ClientKey is { } key
                ? provider.GetRequiredKeyedService<IEtcdClient>(key)
                : provider.GetRequiredService<IEtcdClient>(),
            options.Prefix));
    }
}
