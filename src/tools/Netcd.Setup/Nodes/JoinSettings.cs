using System.Text.RegularExpressions;

namespace Netcd.Setup.Nodes;

/// <summary>Writes the flags of a joining member into the text of a manifest, or of Kubespray's file.</summary>
public static partial class JoinSettings
{
    /// <summary>Returns the new text of the member's settings; null if the operator has to write them.</summary>
    public static string? Edit(NodeMember member, NodeFiles files, IReadOnlyList<(string Flag, string Value)> flags)
    {
        if (member.Settings.ConfigurationFile.Length > 0 || !flags.SelectMany(static one => one.Value).All(IsPlain)
            || files.ReadText(member.Source) is not { } text)
        {
            return null;
        }

        var lines = text.TrimEnd('\n').Split('\n');
        return member.Layout switch
        {
            NodeLayout.Kubespray => OfVariables(lines, flags),
            NodeLayout.Kubeadm when OfManifest(lines, flags) is var edited && Fits(edited, member, flags) => edited,
            _ => null,
        };
    }

    // Such values mean the same to YAML, systemd and a shell.
    private static bool IsPlain(char letter) => char.IsAsciiLetterOrDigit(letter) || "._:/,=[]-".Contains(letter);

    private static string OfVariables(string[] lines, IReadOnlyList<(string Flag, string Value)> flags)
    {
        static string Start(string flag) => $"ETCD_{flag.Replace('-', '_').ToUpperInvariant()}=";
        return Join(lines.Where(line => !flags.Any(one => line.StartsWith(Start(one.Flag), StringComparison.Ordinal)))
            .Concat(flags.Select(static one => Start(one.Flag) + one.Value)));
    }

    private static string OfManifest(string[] lines, IReadOnlyList<(string Flag, string Value)> flags) =>
        Join(lines.SelectMany(line => FlagLine().Match(line) switch
        {
            { Groups: [_, var indent, { Value: "data-dir" }] } =>
                flags.Select(one => $"{indent}- --{one.Flag}={one.Value}").Prepend(line),
            { Groups: [_, _, var name] } when flags.Any(one => one.Flag == name.Value) => [],
            _ => [line],
        }));

    // A manifest has many spellings, so the result is read again.
    private static bool Fits(string edited, NodeMember member, IReadOnlyList<(string Flag, string Value)> flags)
    {
        try
        {
            var wanted = member.Settings.Start.Flags();
            flags.ToList().ForEach(one => wanted[one.Flag] = one.Value);
            return PodManifest.Parse(member.Source, edited, "etcd")?.Start.Flags() is { } found
                && found.Count == wanted.Count && !found.Except(wanted).Any();
        }
        catch (NodeException)
        {
            return false;
        }
    }

    private static string Join(IEnumerable<string> lines) => string.Join('\n', lines) + "\n";

    [GeneratedRegex("^(?<indent> *)- --?(?<name>[-a-z]+)=", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex FlagLine();
}
