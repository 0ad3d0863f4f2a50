using Aspire.Hosting.ApplicationModel;

namespace Netcd.Aspire.Hosting;

/// <summary>One member in a container, without TLS and without users.</summary>
/// <param name="name">The resource's name.</param>
public sealed class EtcdContainerResource(string name) : ContainerResource(name), IResourceWithConnectionString
{
    internal const string EndpointName = "client";

    /// <summary>The port for clients.</summary>
    public EndpointReference ClientEndpoint => field ??= new EndpointReference(this, EndpointName);

    /// <inheritdoc/>
    public ReferenceExpression ConnectionStringExpression =>
        ReferenceExpression.Create($"http://{ClientEndpoint.Property(EndpointProperty.HostAndPort)}");
}
