using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Netcd.Aspire.Hosting.Tests;

/// <summary>What the calls add to the model. NuGetPackageTests runs an AppHost.</summary>
public sealed class AppHostModelTests
{
    [Fact]
    public void A_published_application_asks_for_the_connection_string()
    {
        var builder = DistributedApplication.CreateBuilder(["--operation=publish", "--publisher=manifest"]);
        var etcd = builder.AddEtcd("etcd").Resource;
        Assert.True(Assert.IsAssignableFrom<ParameterResource>(Assert.Single(builder.Resources, one => one.Name == "etcd")).IsConnectionString);
        Assert.Equal("{etcd.connectionString}", etcd.ConnectionStringExpression.ValueExpression);
    }

    [Fact]
    public async Task A_container_listens_on_its_port_and_keeps_its_data_in_the_volume()
    {
        var builder = DistributedApplication.CreateBuilder();
        var etcd = builder.AddEtcdContainer("store", "registry.example:5000/netcd:1.0.0").WithDataVolume("data").Resource;
        Assert.True(etcd.TryGetContainerImageName(out var image));
        Assert.Equal("registry.example:5000/netcd:1.0.0", image);

        var endpoint = Assert.Single(etcd.Annotations.OfType<EndpointAnnotation>());
        endpoint.AllocatedEndpoint = new AllocatedEndpoint(endpoint, "localhost", 1234);
        Assert.Equal("http://localhost:1234", await ((IResourceWithConnectionString)etcd).GetConnectionStringAsync());

        var context = new EnvironmentCallbackContext(builder.ExecutionContext, etcd);
        foreach (var annotation in etcd.Annotations.OfType<EnvironmentCallbackAnnotation>())
        {
            await annotation.Callback(context);
        }

        Assert.Equal("http://store:2379", context.EnvironmentVariables["ETCD_ADVERTISE_CLIENT_URLS"]);
        Assert.Equal($"http://0.0.0.0:{endpoint.TargetPort}", context.EnvironmentVariables["ETCD_LISTEN_CLIENT_URLS"]);
        Assert.Equal(Assert.Single(etcd.Annotations.OfType<ContainerMountAnnotation>()).Target, context.EnvironmentVariables["ETCD_DATA_DIR"]);
    }
}
