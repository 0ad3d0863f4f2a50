using System.Text;
using Netcd.Setup.Plans;

namespace Netcd.Setup.Inheriting;

/// <summary>Replaces one member's name and host in a setting with those of another.</summary>
internal static class MemberWords
{
    public static string Adapt(string text, ClusterPlan plan, MemberHost from, MemberHost to, string? host = null)
    {
        // The roots stay, even if they contain the name, as /etc/etcd does for a member named etcd.
        (string Old, string New)[] words =
        [
            (plan.ConfigFolder(from), plan.ConfigFolder(to)),
            (plan.DataDirectory(from), plan.DataDirectory(to)),
            (plan.ConfigRoot, plan.ConfigRoot),
            (plan.DataRoot, plan.DataRoot),
            ($"//{from.Host.InUrl}", $"//{host ?? to.Host.InUrl}"),
            ($"{from.Host.InUrl}:", $"{host ?? to.Host.InUrl}:"),
            (from.Host.Text, from.Host.Text == from.Name ? to.Name : to.Host.Text),
            (from.Name, to.Name),
        ];
        var adapted = new StringBuilder();
        for (var at = 0; at < text.Length;)
        {
            var found = Array.FindIndex(words, word => IsAt(text, at, word.Old));
            adapted.Append(found < 0 ? text.AsSpan(at, 1) : words[found].New);
            at += found < 0 ? 1 : words[found].Old.Length;
        }

        return adapted.ToString();
    }

    private static bool IsAt(string text, int at, string word) =>
        text.AsSpan(at).StartsWith(word, StringComparison.Ordinal)
        && !Continues(text, at, -1) && !Continues(text, at + word.Length - 1, 1);

    // A dot between digits is inside an address.
    private static bool Continues(string text, int edge, int direction)
    {
        var next = text.ElementAtOrDefault(edge + direction);
        var after = text.ElementAtOrDefault(edge + (2 * direction));
        return (char.IsLetterOrDigit(text[edge]) && char.IsLetterOrDigit(next))
            || (char.IsDigit(text[edge]) && next == '.' && char.IsDigit(after));
    }
}
