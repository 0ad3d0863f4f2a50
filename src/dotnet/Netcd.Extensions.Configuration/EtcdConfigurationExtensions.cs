using Microsoft.Extensions.Configuration;
using Netcd.Client;

namespace Netcd.Extensions.Configuration;

/// <summary>Adds etcd to a program's configuration.</summary>
public static class EtcdConfigurationExtensions
{
    /// <summary>
    /// Adds the keys with a prefix, and follows their changes. The endpoints may also be one connection string. For
    /// other options, add an <see cref="EtcdConfigurationSource"/> instead.
    /// </summary>
    public static IConfigurationBuilder AddEtcd(
        this IConfigurationBuilder builder, string prefix, params string[] endpoints)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Add(
            new EtcdConfigurationSource { Prefix = prefix, Client = EtcdClientOptions.From(endpoints) });
    }
}
