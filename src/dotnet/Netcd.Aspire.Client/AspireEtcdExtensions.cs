using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Netcd.Client;

namespace Netcd.Aspire.Client;

/// <summary>Adds a client with a health check, spans, metrics and logging, by the conventions of Aspire.</summary>
public static class AspireEtcdExtensions
{
    private const string Section = "Aspire:Netcd:Client";

    /// <summary>Registers <see cref="IEtcdClient"/> and <see cref="EtcdClient"/>.</summary>
    /// <param name="builder">The host's builder.</param>
    /// <param name="connectionName">The name of the connection string, which is that of the resource.</param>
    /// <param name="configureSettings">Changes the settings after they were read.</param>
    /// <param name="configureOptions">Returns the client's options, given those of the connection string.</param>
    public static IHostApplicationBuilder AddEtcdClient(
        this IHostApplicationBuilder builder, string connectionName,
        Action<EtcdClientSettings>? configureSettings = null,
        Func<EtcdClientOptions, EtcdClientOptions>? configureOptions = null)
    {
        var settings = Read(builder, connectionName, configureSettings);
        builder.Services.AddEtcdClient(_ => OptionsOf(settings, connectionName, configureOptions));
        return Observe(builder, settings, "etcd", static provider => provider.GetRequiredService<IEtcdClient>());
    }

    /// <summary>Registers the same with the connection's name as the service key.</summary>
    /// <inheritdoc cref="AddEtcdClient"/>
    public static IHostApplicationBuilder AddKeyedEtcdClient(
        this IHostApplicationBuilder builder, string connectionName,
        Action<EtcdClientSettings>? configureSettings = null,
        Func<EtcdClientOptions, EtcdClientOptions>? configureOptions = null)
    {
        var settings = Read(builder, connectionName, configureSettings);
        builder.Services.AddKeyedEtcdClient(connectionName, _ => OptionsOf(settings, connectionName, configureOptions));
        return Observe(
            builder, settings, $"etcd_{connectionName}",
            provider => provider.GetRequiredKeyedService<IEtcdClient>(connectionName));
    }

    private static EtcdClientSettings Read(
        IHostApplicationBuilder builder, string name, Action<EtcdClientSettings>? configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        var settings = new EtcdClientSettings
        {
            ConnectionString = builder.Configuration.GetConnectionString(name) ?? Text("ConnectionString"),
            DisableHealthChecks = IsOn("DisableHealthChecks"),
            DisableTracing = IsOn("DisableTracing"),
            DisableMetrics = IsOn("DisableMetrics"),
        };
        configure?.Invoke(settings);
        return settings;

        string? Text(string key) =>
            builder.Configuration[$"{Section}:{name}:{key}"] ?? builder.Configuration[$"{Section}:{key}"];

        bool IsOn(string key) => Text(key) is { Length: > 0 } text && (bool.TryParse(text, out var isOn)
            ? isOn
            : throw new InvalidOperationException($"{Section}:{key} must be true or false."));
    }

    // As in Aspire's own integrations, a missing connection string is an error only when the client is needed.
    private static EtcdClientOptions OptionsOf(
        EtcdClientSettings settings, string name, Func<EtcdClientOptions, EtcdClientOptions>? configure)
    {
        var options = EtcdClientOptions.Parse(settings.ConnectionString ?? throw new InvalidOperationException(
            $"The connection string '{name}' is missing. Call WithReference in the AppHost, or set "
            + $"ConnectionStrings:{name}."));
        return configure is null ? options : configure(options);
    }

    private static IHostApplicationBuilder Observe(
        IHostApplicationBuilder builder, EtcdClientSettings settings, string check,
        Func<IServiceProvider, IEtcdClient> client)
    {
        // Two checks with one name would fail the host.
        if (!settings.DisableHealthChecks && builder.Properties.TryAdd($"{Section}:{check}", true))
        {
            builder.Services.AddHealthChecks().Add(
                new HealthCheckRegistration(check, provider => new EtcdHealthCheck(client(provider)), null, null));
        }

        if (!settings.DisableTracing)
        {
            builder.Services.AddOpenTelemetry().WithTracing(static tracing => tracing.AddSource(EtcdTelemetry.Name));
        }

        if (!settings.DisableMetrics)
        {
            builder.Services.AddOpenTelemetry().WithMetrics(static metrics => metrics.AddMeter(EtcdTelemetry.Name));
        }

        return builder;
    }
}
