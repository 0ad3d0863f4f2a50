namespace Netcd.Kubernetes.Tests;

public sealed class RegistryKeyTests
{
    [Theory]
    [InlineData("/registry/pods/default/web-0", "pods", "", "default", "web-0")]
    [InlineData("/registry/namespaces/default", "namespaces", "", "", "default")]
    [InlineData("/registry/minions/node-1", "nodes", "", "", "node-1")]
    [InlineData("/registry/services/specs/default/web", "services", "", "default", "web")]
    [InlineData("/registry/services/endpoints/default/web", "endpoints", "", "default", "web")]
    [InlineData("/registry/ingress/default/web", "ingresses", "", "default", "web")]
    [InlineData("/registry/controllers/default/web", "replicationcontrollers", "", "default", "web")]
    [InlineData("/registry/controllerrevisions/default/web", "controllerrevisions", "", "default", "web")]
    [InlineData("/registry/clusterroles/system:node", "clusterroles", "", "", "system:node")]
    [InlineData("/registry/ranges/serviceips", "ranges", "", "", "serviceips")]
    [InlineData("/registry/stable.example.com/crontabs/default/a", "crontabs", "stable.example.com", "default", "a")]
    [InlineData("/registry/apiregistration.k8s.io/apiservices/v1.apps", "apiservices", "apiregistration.k8s.io", "", "v1.apps")]
    public void Keys_are_split_into_their_parts(string key, string resource, string group, string space, string name)
    {
        Assert.True(RegistryKey.TryParse(key, "/registry", out var place));
        Assert.Equal(new RegistryPlace(resource, group, space, name), place);
    }

    [Theory]
    [InlineData("/registry")]
    [InlineData("/registry/health")]
    [InlineData("/registry/pods/")]
    [InlineData("/registry/pods/default/")]
    [InlineData("/registry/pods/a/b/c")]
    [InlineData("/registryx/pods/a/b")]
    [InlineData("compact_rev_key")]
    public void Unrelated_keys_are_rejected(string key) => Assert.False(RegistryKey.TryParse(key, "/registry", out _));

    [Theory]
    [InlineData("kubernetes.io", "/kubernetes.io/pods/a/b")]
    [InlineData("/deep/prefix/", "/deep/prefix/pods/a/b")]
    public void Any_prefix_of_an_api_server_is_accepted(string prefix, string key)
    {
        Assert.True(RegistryKey.TryParse(key, prefix, out var place));
        Assert.Equal("pods", place.Resource);
    }
}
