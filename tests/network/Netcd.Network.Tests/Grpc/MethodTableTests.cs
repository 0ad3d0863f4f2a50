using System.Text;

namespace Netcd.Grpc.Tests;

public sealed class MethodTableTests : IUnaryHandler
{
    private readonly MethodTable _table;

    public MethodTableTests() => _table = new MethodTable([new Method("etcdserverpb.KV", "Range", this)]);

    CallStep IUnaryHandler.Invoke(in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket) =>
        CallStep.Pending;

    [Theory]
    [InlineData("/etcdserverpb.KV/Range", true)]
    [InlineData("/etcdserverpb.KV/range", false)]
    [InlineData("etcdserverpb.KV/Range", false)]
    [InlineData("/etcdserverpb.KV/Range/", false)]
    [InlineData("", false)]
    public void Methods_are_found_by_the_text_and_the_bytes_of_their_path(string path, bool isFound)
    {
        Assert.Equal(isFound, _table.TryGet(path, out var byText));
        Assert.Equal(isFound, _table.TryGet(Encoding.UTF8.GetBytes(path), out var byBytes));
        Assert.Same(byText, byBytes);
    }

    [Fact]
    public void A_very_long_path_is_not_found() => Assert.False(_table.TryGet(new byte[100_000], out _));

    [Theory]
    [InlineData("/etcdserverpb.KV/Nope", "unknown method Nope for service etcdserverpb.KV")]
    [InlineData("/foo/Range", "unknown service foo")]
    [InlineData("/a/b/c", "unknown service a/b")]
    [InlineData("/foo", "malformed method name: \"/foo\"")]
    [InlineData("foo/bar", "malformed method name: \"foo/bar\"")]
    [InlineData("/", "malformed method name: \"/\"")]
    [InlineData("\u00ff", "malformed method name: \"ÿ\"")]
    public void Errors_for_unknown_paths_have_grpc_gos_text(string path, string message) =>
        Assert.Equal(new Status(StatusCode.Unimplemented, message), _table.Unimplemented(path));
}
