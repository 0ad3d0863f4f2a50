namespace Netcd.TestKit;

/// <summary>The flags with which the tests start a member.</summary>
public static class StartFlags
{
    /// <summary>A member listens on the URLs that it advertises.</summary>
    public static string[] Urls(string client, string peer) =>
        [$"--listen-client-urls={client}", $"--advertise-client-urls={client}", $"--listen-peer-urls={peer}", $"--initial-advertise-peer-urls={peer}"];

    /// <param name="cluster">The value of <c>--initial-cluster</c>; null if the member is alone.</param>
    public static string[] Of(string name, string dataDirectory, string client, string peer, string? cluster = null) =>
        [$"--name={name}", $"--data-dir={dataDirectory}", .. Urls(client, peer), $"--initial-cluster={cluster ?? $"{name}={peer}"}"];
}
