namespace Netcd.Kubernetes.Tests;

public sealed class KindTableTests
{
    [Theory]
    [InlineData("po", "Pod", "v1", "pods")]
    [InlineData("Pod", "Pod", "v1", "pods")]
    [InlineData("pods", "Pod", "v1", "pods")]
    [InlineData("pods.v1.", "Pod", "v1", "pods")]
    [InlineData("no", "Node", "v1", "minions")]
    [InlineData("svc", "Service", "v1", "services/specs")]
    [InlineData("ep", "Endpoints", "v1", "services/endpoints")]
    [InlineData("ing", "Ingress", "networking.k8s.io/v1", "ingress")]
    [InlineData("deploy", "Deployment", "apps/v1", "deployments")]
    [InlineData("deployments.apps", "Deployment", "apps/v1", "deployments")]
    [InlineData("deployments.v1.apps", "Deployment", "apps/v1", "deployments")]
    [InlineData("events", "Event", "v1", "events")]
    [InlineData("events.events.k8s.io", "Event", "events.k8s.io/v1", "events")]
    [InlineData("hpa", "HorizontalPodAutoscaler", "autoscaling/v2", "horizontalpodautoscalers")]
    [InlineData("networkpolicy", "NetworkPolicy", "networking.k8s.io/v1", "networkpolicies")]
    [InlineData("crd", "CustomResourceDefinition", "apiextensions.k8s.io/v1", "apiextensions.k8s.io/customresourcedefinitions")]
    public void Resources_have_the_same_names_as_in_kubectl(string word, string kind, string apiVersion, string place)
    {
        var resource = KindTable.BuiltIn.Find(word)!;
        Assert.Equal((kind, apiVersion, place), (resource.Kind, resource.ApiVersion, resource.Place));
    }

    [Theory]
    [InlineData("")]
    [InlineData("crontabs")]
    [InlineData("pods.apps")]
    [InlineData("tokenreviews")]
    public void Unknown_words_find_no_resource(string word) => Assert.Null(KindTable.BuiltIn.Find(word));

    [Fact]
    public void Each_resource_has_a_kind_in_the_table() =>
        Assert.All(KindTable.BuiltIn.Resources, resource =>
            Assert.Contains((resource.ApiVersion, resource.Kind), KindTable.BuiltIn.Kinds));

    [Fact]
    public void Users_can_add_custom_resources()
    {
        var table = KindTable.BuiltIn.With(new StringReader(
            """
            # The example of the Kubernetes documentation.
            resource crontabs CronTab stable.example.com/v1 namespaced ct

            resource planets Planet example.com/v1 cluster - elsewhere
            """));
        Assert.Equal("stable.example.com/crontabs", table.Find("ct")!.Place);
        Assert.False(table.Find("planet")!.IsNamespaced);
        Assert.Equal("elsewhere", table.Find("planet")!.Place);
        Assert.NotNull(table.Find("po"));
        Assert.Null(KindTable.BuiltIn.Find("ct"));
    }

    [Theory]
    [InlineData("what is this", "line 1: cannot understand 'what is this'")]
    [InlineData("\npackage a/v1 a/v1\nkind A\n1 b? Missing", "line 4: there is no type a/v1.Missing")]
    [InlineData("kind A", "line 1: cannot understand 'kind A'")]
    [InlineData("package a a/v1\nkind W\n1 . W", "line 3: the type a.W contains itself without end")]
    [InlineData("package a a/v1\nkind W\n1 w W", "line 3: the type a.W contains itself without end")]
    [InlineData("package a a/v1\neither W\n1 w *W", "line 3: the type a.W contains itself without end")]
    [InlineData("package a a/v1\nkind W\n1 . string", "line 3: a field with the name '.' must be one message")]
    [InlineData("package a a/v1\nkind W\n0 a bool", "line 3: a field's number must be between 1 and 536870911")]
    [InlineData("package a a/v1\nkind W\n999999999 a bool", "line 3: a field's number must be between 1 and 536870911")]
    public void Mistakes_are_reported_with_their_line(string text, string message) =>
        Assert.Equal(
            message,
            Assert.Throws<ObjectFormatException>(() => KindTable.BuiltIn.With(new StringReader(text))).Message);
}
