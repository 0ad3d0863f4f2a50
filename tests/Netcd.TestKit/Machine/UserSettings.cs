namespace Netcd.TestKit;

/// <summary>
/// The environment variables of a user's shell that would lead a test to their cluster, data, bucket or proxy, or
/// change what programs print.
/// </summary>
public static class UserSettings
{
    private static readonly string[] Prefixes = ["ETCD", "AWS_", "KUBE", "HELM_", "OTEL_", "PG", "LC_", "LANG", "CDPATH"];

    /// <summary>Removes them from this process, and so from all programs that it starts.</summary>
    public static void Drop()
    {
        foreach (var name in Environment.GetEnvironmentVariables().Keys.Cast<string>().Where(IsOne))
        {
            Environment.SetEnvironmentVariable(name, null);
        }

        Environment.SetEnvironmentVariable("LANG", "C.UTF-8");
    }

    private static bool IsOne(string name) => name.EndsWith("_proxy", StringComparison.OrdinalIgnoreCase)
        || Prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));
}
