using Netcd.Base;

namespace Netcd.Setup.Plans;

/// <summary>A member's name, which also names its folder, and the host on which it runs.</summary>
public sealed record MemberHost(string Name, HostName Host)
{
    // The longest DNS name of a machine that fits into a common name.
    private const int NameLengthMax = 64;

    private static readonly string[] ReservedNames = ["admin", "ca", "clients", "data"];

    /// <summary>Reads <c>NAME=HOST</c>.</summary>
    /// <exception cref="SetupException">The name or the host is invalid.</exception>
    public static MemberHost Parse(string text)
    {
        if (text.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var host])
        {
            throw new SetupException($"\"{VisibleText.Of(text)}\" is not NAME=HOST, as in a=10.0.0.1");
        }

        CheckName(name);
        return ReservedNames.Contains(name, StringComparer.OrdinalIgnoreCase)
            ? throw new SetupException($"a member cannot be named {name}, because another folder has that name")
            : new MemberHost(name, HostName.Parse(host));
    }

    public override string ToString() => $"{Name}={Host}";

    /// <summary>Checks a name that becomes the name of a folder.</summary>
    internal static void CheckName(string name)
    {
        if (name.Length is 0 or > NameLengthMax || !char.IsAsciiLetterOrDigit(name[0])
            || !name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or '@'))
        {
            throw new SetupException(
                $"\"{VisibleText.Of(name)}\" cannot be a name: use up to {NameLengthMax} letters, digits and - _ . @, "
                + "and begin with a letter or digit");
        }
    }
}
