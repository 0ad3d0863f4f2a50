namespace Netcd.Base;

/// <summary>Hides secrets wherever the command line or the environment is shown.</summary>
public static class SecretArguments
{
    private const string Hidden = "***";

    private static readonly string[] Flags = ["discovery-password", "discovery-user"];

    private static readonly string[] EndpointFlags = ["endpoints", "discovery-endpoints"];

    /// <summary>Replaces the values of flags that hold secrets, and passwords in endpoints, with asterisks.</summary>
    public static IEnumerable<string> Hide(IEnumerable<string> arguments)
    {
        var flag = "";
        foreach (var argument in arguments)
        {
            var name = argument.StartsWith('-') ? argument.TrimStart('-') : "";
            var equals = name.IndexOf('=', StringComparison.Ordinal);
            if (flag.Length > 0)
            {
                yield return Shown(flag, argument);
            }
            else if (equals > 0)
            {
                var value = name[(equals + 1)..];
                yield return argument[..^value.Length] + Shown(name[..equals], value);
            }
            else
            {
                yield return argument;
            }

            flag = flag.Length == 0 && (Flags.Contains(name) || EndpointFlags.Contains(name)) ? name : "";
        }
    }

    /// <summary>Returns a variable's value, or asterisks if the variable's name suggests a secret.</summary>
    public static string Hide(string variable, string value) =>
        variable.Contains("PASSWORD", StringComparison.OrdinalIgnoreCase)
        || variable.Contains("SECRET", StringComparison.OrdinalIgnoreCase)
            ? Hidden
            : Shown(variable["ETCD_".Length..].ToLowerInvariant().Replace('_', '-'), value);

    private static string Shown(string flag, string value) =>
        Flags.Contains(flag) ? Hidden
        : EndpointFlags.Contains(flag) ? EndpointSecrets.HideAll(value)
        : value;
}
