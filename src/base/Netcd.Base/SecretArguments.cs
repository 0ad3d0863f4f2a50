namespace Netcd.Base;

/// <summary>Hides secrets wherever the command line or the environment is shown.</summary>
public static class SecretArguments
{
    private const string Hidden = "***";

    private static readonly string[] Flags = ["discovery-password", "discovery-user"];

    /// <summary>Replaces the values of flags that hold secrets with asterisks.</summary>
    public static IEnumerable<string> Hide(IEnumerable<string> arguments)
    {
        var isNext = false;
        foreach (var argument in arguments)
        {
            var name = argument.StartsWith('-') ? argument.TrimStart('-') : "";
            var equals = name.IndexOf('=', StringComparison.Ordinal);
            if (isNext)
            {
                yield return Hidden;
            }
            else if (equals > 0 && IsSecret(name[..equals]))
            {
                yield return argument[..(argument.IndexOf('=', StringComparison.Ordinal) + 1)] + Hidden;
            }
            else
            {
                yield return argument;
            }

            isNext = !isNext && IsSecret(name);
        }
    }

    /// <summary>Returns a variable's value, or asterisks if the variable's name suggests a secret.</summary>
    public static string Hide(string variable, string value) =>
        IsSecret(variable["ETCD_".Length..].ToLowerInvariant().Replace('_', '-'))
        || variable.Contains("PASSWORD", StringComparison.OrdinalIgnoreCase)
        || variable.Contains("SECRET", StringComparison.OrdinalIgnoreCase)
            ? Hidden
            : value;

    private static bool IsSecret(string flag) => Flags.Contains(flag, StringComparer.Ordinal);
}
