using System.Text;
using Netcd.Client;
using Netcd.Grpc;

namespace Netcd.Proxy.Calls;

/// <summary>The part of a call's metadata that is passed on to the member.</summary>
/// <param name="Token">The caller's token; empty for none.</param>
/// <param name="RequiresLeader">Whether the call should fail instead of waiting for a leader.</param>
internal readonly record struct ForwardedCaller(string Token, bool RequiresLeader)
{
    public static readonly ForwardedCaller Nobody = new("", false);

    public static ForwardedCaller Of(in CallHead head) => new(
        Read(head, "token") ?? Read(head, "authorization") ?? "",
        Read(head, "hasleader") == "true");

    /// <summary>Returns a view of the client with this metadata.</summary>
    public EtcdClient View(EtcdClient client)
    {
        var view = Token.Length == 0 ? client : client.WithToken(Token);
        return RequiresLeader ? view.WithRequireLeader() : view;
    }

    private static string? Read(in CallHead head, string key) =>
        head.Metadata.TryGetValue(key, out var value) ? Encoding.Latin1.GetString(value) : null;
}
