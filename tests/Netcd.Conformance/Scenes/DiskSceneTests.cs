using Xunit.Abstractions;

namespace Netcd.Conformance.Scenes;

public sealed class DiskSceneTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("hanging disk of the leader")]
    [InlineData("failing disk of the leader")]
    public Task Clients_are_no_worse_off_than_with_etcd(string scene) => SceneCheck.RunAsync(scene, output);
}
