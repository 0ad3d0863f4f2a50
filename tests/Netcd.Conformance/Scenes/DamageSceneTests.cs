using Xunit.Abstractions;

namespace Netcd.Conformance.Scenes;

public sealed class DamageSceneTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("damaged value of a follower")]
    [InlineData("lost sector in the log")]
    public Task Clients_are_no_worse_off_than_with_etcd(string scene) => SceneCheck.RunAsync(scene, output);
}
