using System.Text;
using Netcd.State.Machine.Membership;

namespace Netcd.Server.Tests.Membership;

public sealed class V2TreeTests
{
    [Theory]
    [InlineData(false, "1")]
    [InlineData(true,  "1", "key")]
    [InlineData(false, "1", "_hidden", "key")]
    [InlineData(true,  "1", "folder", "_hidden")]
    [InlineData(false, "_hidden", "key")]
    [InlineData(false, "0", "members")]
    [InlineData(false, "2", "users")]
    [InlineData(true,  "2", "users", "root")]
    [InlineData(false, "2", "users", "_hidden")]
    public void Only_visible_keys_outside_of_the_clusters_directory_are_users_keys(bool expected, params string[] path) =>
        Assert.Equal(expected, V2Tree.HoldsUserKeys(Tree(path), "test"));

    [Fact]
    public void Keys_may_be_nested_deeply()
    {
        var tree = Tree(["1", .. Enumerable.Repeat("folder", 1_000)]);

        Assert.True(V2Tree.HoldsUserKeys(tree, "test"));
        Assert.Empty(V2Tree.Read(tree, "test").Members);
    }

    // Returns a tree with one node at the end of each path, with the fields that Go writes and we read.
    private static byte[] Tree(params string[] path)
    {
        var text = new StringBuilder("{\"Root\":{\"Value\":\"\",\"Children\":");
        foreach (var name in path)
        {
            text.Append("{\"").Append(name).Append("\":{\"Value\":\"\",\"Children\":");
        }

        text.Append("null").Insert(text.Length, "}}", path.Length).Append("}}");
        return Encoding.UTF8.GetBytes(text.ToString());
    }
}
