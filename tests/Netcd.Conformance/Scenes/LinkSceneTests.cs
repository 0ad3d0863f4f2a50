using Xunit.Abstractions;

namespace Netcd.Conformance.Scenes;

public sealed class LinkSceneTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("one-way links: followers receive nothing from the leader")]
    [InlineData("cut connections of all clients")]
    public Task Clients_are_no_worse_off_than_with_etcd(string scene) => SceneCheck.RunAsync(scene, output);
}
