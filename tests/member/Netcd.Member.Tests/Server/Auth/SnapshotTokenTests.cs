using System.Text;
using Netcd.Raft.Messages;
using Netcd.Server.Tests.Cluster;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Tests.Auth;

public sealed class SnapshotTokenTests
{
    private const string Secret = "abcdefghijklmnop";

    private static readonly Dictionary<string, (InternalRequestKind Kind, byte[] Request)> Requests = new(StringComparer.Ordinal)
    {
        ["root"]         = (InternalRequestKind.AuthUserAdd,            Messages.Of((1, "root"), (4, "b25l"))),
        ["grant"]        = (InternalRequestKind.AuthUserGrantRole,      Messages.Of((1, "root"), (2, "root"))),
        ["add"]          = (InternalRequestKind.AuthUserAdd,            Messages.Of((1, "u"), (4, "b25l"))),
        ["delete"]       = (InternalRequestKind.AuthUserDelete,         Messages.Of((1, "u"))),
        ["new-password"] = (InternalRequestKind.AuthUserChangePassword, Messages.Of((1, "u"), (3, "dHdv"))),
        ["old-password"] = (InternalRequestKind.AuthUserChangePassword, Messages.Of((1, "u"), (3, "b25l"))),
        ["enable"]       = (InternalRequestKind.AuthEnable,             []),
        ["disable"]      = (InternalRequestKind.AuthDisable,            []),
        ["login"]        = (InternalRequestKind.Authenticate,           Messages.Of((1, "u"), (3, Secret))),
        ["put"]          = (InternalRequestKind.Put,                    Messages.Of((1, "k"), (2, "v"))),
    };

    [Theory]
    [InlineData("put",                       true)]
    [InlineData("login",                     true)]
    [InlineData("delete",                    false)]
    [InlineData("new-password",              false)]
    [InlineData("disable",                   false)]
    [InlineData("disable enable",            false)]
    [InlineData("delete add",                false)]
    [InlineData("new-password old-password", false)]
    public void A_snapshot_revokes_a_token_if_the_entries_that_it_covers_do(string missed, bool staysValid)
    {
        using var cluster = TestCluster.Found(3, FollowerSnapshotTests.Small);
        var (laggard, snapshots) = (cluster.Follower, 0);
        Apply(cluster, ["root", "grant", "add", "enable", "login"]);
        cluster.UntilEqual();
        var token = Encoding.ASCII.GetBytes($"{Secret}.{cluster[laggard].Member.AppliedIndex.Value - 1}");
        Assert.True(cluster[laggard].Member.Tokens.TryUse(token, out _));

        FollowerSnapshotTests.Isolate(cluster, laggard);
        Apply(cluster, [.. missed.Split(' '), .. Enumerable.Repeat("put", 200)]);
        cluster.Network.Heal();
        cluster.Network.Filter = message =>
        {
            snapshots += message.Type == MessageType.Snap ? 1 : 0;
            return true;
        };
        cluster.UntilEqual();

        Assert.NotEqual(0, snapshots);
        Assert.All(cluster.Running, one => Assert.Equal(staysValid, one.Member.Tokens.TryUse(token, out _)));
    }

    private static void Apply(TestCluster cluster, string[] names)
    {
        foreach (var (kind, request) in names.Select(static name => Requests[name]))
        {
            Assert.Equal(Refusal.None, cluster.Until(cluster[cluster.Leader].Ask(kind, request, "root", authRevision: 1000)).Refusal);
        }
    }
}
