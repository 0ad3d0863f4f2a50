using Xunit.Abstractions;

namespace Netcd.Conformance.Scenes;

public sealed class ClientSceneTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("busiest member: restarted, frozen and cut off")]
    [InlineData("replaced follower, mixed")]
    public Task Clients_are_no_worse_off_than_with_etcd(string scene) => SceneCheck.RunAsync(scene, output);
}
