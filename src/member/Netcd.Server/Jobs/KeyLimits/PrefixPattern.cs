using Netcd.Base;

namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>
/// A prefix, in which whole folders may be wildcards. <c>/registry/{kind}/*/</c> has the literals <c>/registry/</c>, an
/// empty one and another empty one, with a wildcard between each two.
/// </summary>
public sealed class PrefixPattern
{
    // Each wildcard is a level of recursion in a search.
    private const int WildcardsMax = 8;

    private PrefixPattern(string text, List<byte[]> literals, List<Wildcard> wildcards) =>
        (Text, Literals, Wildcards, IsLiteral) = (text, literals, wildcards, wildcards.Count == 0);

    /// <summary>The pattern as one line of text.</summary>
    public string Text { get; }

    internal bool IsLiteral { get; }

    internal IReadOnlyList<byte[]> Literals { get; }

    internal IReadOnlyList<Wildcard> Wildcards { get; }

    /// <exception cref="FormatException">A wildcard is misspelled, or is not a whole folder.</exception>
    internal static PrefixPattern Parse(ReadOnlySpan<byte> pattern)
    {
        var (literals, wildcards, literalStart) = (new List<byte[]>(), new List<Wildcard>(), 0);
        foreach (var range in pattern.Split((byte)'/'))
        {
            var folder = pattern[range];
            if (!folder.ContainsAny("*{}"u8))
            {
                continue;
            }

            if (!folder.SequenceEqual("*"u8) && !folder.SequenceEqual("{kind}"u8))
            {
                throw new FormatException("the only wildcards are * and {kind}, and each must be a whole folder");
            }

            if (range.End.Value == pattern.Length)
            {
                throw new FormatException(
                    "the prefix ends with a wildcard; add a slash to limit each folder, or leave it out to limit all "
                    + "keys together");
            }

            literals.Add(pattern[literalStart..range.Start].ToArray());
            wildcards.Add(folder[0] == '*' ? Wildcard.Folder : Wildcard.Kind);
            literalStart = range.End.Value + 1;
        }

        literals.Add(pattern[literalStart..].ToArray());
        return wildcards.Count <= WildcardsMax
            ? new PrefixPattern(VisibleText.Of(pattern), literals, wildcards)
            : throw new FormatException($"a prefix can have at most {WildcardsMax} wildcards");
    }

    /// <summary>Returns the number of bytes that a wildcard matches at the start of a text; 0 for no match.</summary>
    internal static int LengthOf(Wildcard wildcard, ReadOnlySpan<byte> text)
    {
        var first = text.IndexOf((byte)'/') + 1;
        if (wildcard == Wildcard.Folder || !HoldsKinds(text[..first]))
        {
            return first;
        }

        var second = text[first..].IndexOf((byte)'/') + 1;
        return second == 0 ? 0 : first + second;
    }

    /// <summary>Returns the end of the range of the keys with a prefix, as a request would give it.</summary>
    internal static byte[] EndOf(ReadOnlySpan<byte> prefix)
    {
        var end = prefix.TrimEnd((byte)0xff).ToArray();
        if (end.Length == 0)
        {
            return [0];
        }

        end[^1]++;
        return end;
    }

    // The name of an API group has a dot. The folder "services" has services and endpoints, and "oauth" is OpenShift's.
    private static bool HoldsKinds(ReadOnlySpan<byte> folder) =>
        folder.Contains((byte)'.') || folder.SequenceEqual("services/"u8) || folder.SequenceEqual("oauth/"u8);
}

/// <summary>A part of a <see cref="PrefixPattern"/> that stands for folders of a key, with their slashes.</summary>
internal enum Wildcard
{
    /// <summary><c>*/</c>: any one folder.</summary>
    Folder,

    /// <summary><c>{kind}/</c>: the one or two folders in which Kubernetes keeps a kind of objects.</summary>
    Kind,
}
