using Microsoft.Extensions.Configuration;
using Netcd.Client;

namespace Netcd.Extensions.Configuration;

/// <summary>
/// Reads configuration from the keys with a prefix, and follows their changes. With the prefix <c>shop/</c>, the key
/// <c>shop/Mail/Port</c> is the setting <c>Mail:Port</c>. Keys and values are UTF-8 text.
/// </summary>
public sealed class EtcdConfigurationSource : IConfigurationSource
{
    // Timers accept little more than this.
    private static readonly TimeSpan DurationMax = TimeSpan.FromDays(49);

    /// <summary>Options of the client, which is closed when the configuration is disposed.</summary>
    public required EtcdClientOptions Client { get; init; }

    /// <summary>
    /// The start of the keys; empty for all keys. A missing <c>/</c> at its end is added, so that <c>shop</c> does not
    /// include the keys of <c>shop2</c>.
    /// </summary>
    public required string Prefix { get; init; }

    /// <summary>
    /// Whether the program starts without these settings if they cannot be read. Otherwise, loading throws
    /// <see cref="InvalidOperationException"/>.
    /// </summary>
    public bool Optional { get; init; }

    /// <summary>Whether to follow changes. The default is true.</summary>
    public bool ReloadOnChange { get; init; } = true;

    /// <summary>Time limit for reading all keys. The default is 10 seconds.</summary>
    public TimeSpan LoadTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How often all keys are read again, because a watch does not notice that its cluster was restored from a backup.
    /// The default is 5 minutes.
    /// </summary>
    public TimeSpan RefreshInterval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Receives the errors that are not thrown: failed reads and watches, exceptions of change listeners, and the
    /// client's <see cref="EtcdClient.Warnings"/>. The settings keep their last values.
    /// </summary>
    public Action<Exception>? OnError { get; init; }

    /// <summary>Creates the provider, without connecting it.</summary>
    /// <exception cref="ArgumentException">A duration is not positive, or longer than 49 days.</exception>
    public IConfigurationProvider Build(IConfigurationBuilder builder)
    {
        Check(Client, Prefix, LoadTimeout, RefreshInterval);
        return new EtcdConfigurationProvider(this);
    }

    private static void Check(EtcdClientOptions client, string prefix, TimeSpan loadTimeout, TimeSpan refreshInterval)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(loadTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(loadTimeout, DurationMax);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(refreshInterval, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(refreshInterval, DurationMax);
    }
}
