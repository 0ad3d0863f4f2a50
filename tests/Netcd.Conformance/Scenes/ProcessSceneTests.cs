using Xunit.Abstractions;

namespace Netcd.Conformance.Scenes;

public sealed class ProcessSceneTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("killed leader")]
    [InlineData("frozen leader")]
    [InlineData("crashed leader, systemd")]
    public Task Clients_are_no_worse_off_than_with_etcd(string scene) => SceneCheck.RunAsync(scene, output);
}
