using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Client;

namespace Netcd.Extensions.Hosting;

/// <summary>Adds leader elections to a host.</summary>
public static class EtcdLeaderExtensions
{
    /// <summary>
    /// Adds a hosted service that campaigns in an election, and runs the work while it leads. Each lead resolves the
    /// work in a new scope. The client comes from <c>AddEtcdClient</c>.
    /// </summary>
    /// <typeparam name="TWork">The work. It is registered as scoped, unless it is registered already.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="election">
    /// The election's name, which is the same in all instances. Keys that begin with it and a slash belong to it.
    /// </param>
    /// <param name="options">Other options than the default ones.</param>
    public static IServiceCollection AddEtcdLeader<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>(
        this IServiceCollection services, string election, LeaderOptions? options = null)
        where TWork : class, ILeaderWork
    {
        ArgumentException.ThrowIfNullOrEmpty(election);
        options ??= new LeaderOptions();
        if (options.TtlSeconds is < 2 or > 24 * 60 * 60)
        {
            throw new ArgumentOutOfRangeException(
                nameof(options), options.TtlSeconds, "TtlSeconds must be between 2 seconds and a day.");
        }

        services.TryAddScoped<TWork>();

        // AddHostedService would keep only the first election.
        return services.AddSingleton<IHostedService>(provider => new LeaderService(
            options.ClientKey is { } key
                ? provider.GetRequiredKeyedService<EtcdClient>(key)
                : provider.GetRequiredService<EtcdClient>(),
            election,
            options,
            (term, cancellation) => LeadAsync<TWork>(provider, term, cancellation),
            provider.GetService<ILoggerFactory>()?.CreateLogger("Netcd.Extensions.Hosting") ?? NullLogger.Instance));
    }

    private static async Task LeadAsync<TWork>(
        IServiceProvider provider, LeaderTerm term, CancellationToken cancellation)
        where TWork : class, ILeaderWork
    {
        await using var scope = provider.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<TWork>().LeadAsync(term, cancellation);
    }
}
