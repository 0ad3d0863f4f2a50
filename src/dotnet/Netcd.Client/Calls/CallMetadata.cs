namespace Netcd.Client.Calls;

/// <summary>The headers that the client sends with a call.</summary>
internal static class CallMetadata
{
    private const string ApiVersion = "3.6";

    /// <param name="token">Empty for none.</param>
    /// <param name="requiresLeader">Whether a member without a leader shall refuse the call.</param>
    public static KeyValuePair<string, string>[] Of(string token, bool requiresLeader)
    {
        var version = KeyValuePair.Create("client-api-version", ApiVersion);
        var leader = KeyValuePair.Create("hasleader", "true");
        return (token.Length > 0, requiresLeader) switch
        {
            (false, false) => [version],
            (false, true) => [version, leader],
            (true, false) => [version, KeyValuePair.Create("token", token)],
            (true, true) => [version, KeyValuePair.Create("token", token), leader],
        };
    }
}
