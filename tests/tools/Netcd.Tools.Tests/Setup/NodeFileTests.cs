using Netcd.Daemon.Flags;
using Netcd.Setup.Nodes;
using Netcd.TestKit;

namespace Netcd.Tools.Tests.Setup;

/// <summary><c>--node=FILE</c> must read a configuration file as the member does.</summary>
public sealed class NodeFileTests
{
    [Theory]
    [InlineData("log-level: info\ndata-dir: /data\nlog-level: debug")]
    [InlineData("data-dir: /old\ndata-dir: /data")]
    [InlineData("data-dir: /data\n---\ndata-dir: /other")]
    [InlineData("Data-Dir: /data")]
    [InlineData("Data-Dir: /other\ndata-dir: /data")]
    [InlineData("x: &x {data-dir: /other}\ndata-dir: /data\n<<: *x")]
    [InlineData("x: &x {data-dir: /data}\n<<: [*x]")]
    [InlineData("data-dir: /data\nunknown: .inf\n~: 1")]
    public void The_tools_and_the_member_find_the_same_directory(string text)
    {
        using var root = new TemporaryDirectory();
        File.WriteAllText($"{root.Path}/etcd.yaml", text);

        Assert.Equal("/data", ConfigFile.Parse(text).Text("data-dir"));
        Assert.Equal("/data", new NodeSearch(new NodeFiles(root.Path)).Read("/etcd.yaml").DataDirectory);
    }
}
