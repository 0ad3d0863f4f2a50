using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.Testing;

namespace Netcd.Aspire.Hosting;

/// <summary>Adds etcd to an AppHost of Aspire.</summary>
public static class EtcdBuilderExtensions
{
    private const int ClientPort = 2379;
    private const string DataDirectory = "/var/lib/etcd";

    /// <summary>
    /// Adds an empty cluster that runs inside the AppHost, without a container. It listens on loopback, and its data
    /// ends with the AppHost. When the application is published, it becomes a connection string that the deployment
    /// must supply.
    /// </summary>
    /// <param name="builder">The AppHost's builder.</param>
    /// <param name="name">The name of the resource, and of the connection string.</param>
    /// <param name="options">The number of members and their flags.</param>
    public static IResourceBuilder<IResourceWithConnectionString> AddEtcd(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, EtcdTestClusterOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder.ExecutionContext.IsPublishMode)
        {
            return builder.AddConnectionString(name);
        }

        var cluster = new InProcessResource(name, options ?? new());
        builder.Services.AddSingleton<IHostedService>(_ => new ClusterStopper(cluster));
        return builder.AddResource(cluster)
            .WithInitialState(new() { ResourceType = "etcd", State = KnownResourceStates.Starting, Properties = [] })
            .OnInitializeResource(static (resource, start, cancellation) => resource.StartAsync(start, cancellation))
            .WithCheck();
    }

    /// <summary>Adds one member in a container. Use it if other containers need it, or its data must stay.</summary>
    /// <param name="builder">The AppHost's builder.</param>
    /// <param name="name">The name of the resource, and of the connection string.</param>
    /// <param name="image">An image of netcd or etcd with its tag, such as <c>localhost/netcd:1.0.0</c>.</param>
    /// <param name="port">The port on the host; null for a free one.</param>
    public static IResourceBuilder<EtcdContainerResource> AddEtcdContainer(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, string image, int? port = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(image);

        // Variables leave the image's command as it is. The port is plain TCP, so that no proxy of HTTP/1.1 gets in
        // the way of gRPC.
        return builder.AddResource(new EtcdContainerResource(name))
            .WithImage(image)
            .WithEndpoint(port, ClientPort, name: EtcdContainerResource.EndpointName)
            .WithEnvironment("ETCD_DATA_DIR", DataDirectory)
            .WithEnvironment("ETCD_LISTEN_CLIENT_URLS", "http://0.0.0.0:" + ClientPort)
            .WithEnvironment("ETCD_ADVERTISE_CLIENT_URLS", "http://" + name + ":" + ClientPort)
            .WithCheck();
    }

    /// <summary>Keeps the member's data in a volume.</summary>
    /// <param name="builder">The container's builder.</param>
    /// <param name="name">The volume's name; null makes one from the names of application and resource.</param>
    public static IResourceBuilder<EtcdContainerResource> WithDataVolume(
        this IResourceBuilder<EtcdContainerResource> builder, string? name = null) =>
        builder.WithVolume(name ?? VolumeNameGenerator.Generate(builder, "data"), DataDirectory);

    private static IResourceBuilder<T> WithCheck<T>(this IResourceBuilder<T> builder)
        where T : IResourceWithConnectionString
    {
        var key = $"{builder.Resource.Name}_check";
        builder.ApplicationBuilder.Services.AddHealthChecks().AddCheck(key, new ResourceHealthCheck(builder.Resource));
        return builder.WithHealthCheck(key);
    }
}
