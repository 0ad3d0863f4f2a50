using System.Text.RegularExpressions;

namespace Netcd.Tidy;

/// <summary>Checks the imports that the references between projects would allow, but ARCHITECTURE.md does not.</summary>
public sealed partial class ImportTests
{
    // The last is the folder of Member, which wires them.
    private static readonly string[] Parts = ["Netcd.State.Machine", "Netcd.State.Directory", "Netcd.Server.Loops", "Netcd.Server.Jobs", "Netcd.Server"];

    private static readonly ILookup<string, (string File, string Folder)> Uses = FindUses();

    [Fact]
    public void A_part_of_a_member_uses_only_earlier_parts()
    {
        Assert.All(Parts, part => Assert.Contains(Uses, uses => Parts[PartOf(uses.Key)] == part));
        Assert.Empty(from uses in Uses from use in uses where PartOf(use.Folder) > PartOf(uses.Key) select $"{use.File} uses {use.Folder}");
    }

    [Fact]
    public void No_folders_of_a_member_form_a_cycle() => Assert.Empty(
        from uses in Uses
        from use in uses
        where Reaches(use.Folder, uses.Key, [])
        select $"{use.File} uses {use.Folder}, which leads back to it");

    [Fact]
    public void Of_the_tools_only_the_offline_ones_use_code_of_a_member_and_never_its_loops()
    {
        // Their get streams the store's own selection, so that a long range does not fill the memory.
        string[] ofGet = ["src/tools/Netcd.Commands/Files/StoredRange.cs", "src/tools/Netcd.Commands/Files/StoredRangePrinter.cs"];

        Assert.Empty(
            from file in Checkout.Sources
            where file.StartsWith("src/tools/", StringComparison.Ordinal)
            from Match import in OfMember().Matches(Checkout.Text(file))
            where !(import.Groups["files"].Success && Checkout.ProjectOf(file) == "Netcd.Offline")
            where !(import.Groups["files"].Value == "Store" && ofGet.Contains(file))
            select $"{file} uses {import.Value}");
    }

    private static int PartOf(string folder) => Array.FindIndex(Parts, part => $"{folder}.".StartsWith($"{part}.", StringComparison.Ordinal));

    private static bool Reaches(string from, string to, HashSet<string> seen) =>
        from == to || (seen.Add(from) && Uses[from].Any(use => Reaches(use.Folder, to, seen)));

    // A file uses a folder if it names a type there that it sees: through an import, an outer namespace, or a qualifier.
    // Many properties are called Member, so ArchitectureTests looks for that type.
    private static ILookup<string, (string File, string Folder)> FindUses()
    {
        var files = (
            from file in Checkout.Sources
            where Checkout.ProjectOf(file) is "Netcd.State" or "Netcd.Server"
            select (Path: file, Folder: string.Join('.', file.Split('/')[2..^1]), Code: Comment().Replace(Checkout.Text(file), ""))).ToList();
        var folderOf = files.SelectMany(file => TypeName().Matches(file.Code).Select(type => (Name: type.Groups[1].Value, file.Folder)))
            .Distinct().ToDictionary();
        return (
            from file in files
            from Match name in Name().Matches(file.Code)
            let folder = folderOf.GetValueOrDefault(name.Groups["type"].Value)
            where folder is not null && folder != file.Folder && name.Groups["type"].Value != "Member"
            where name.Groups["qualifier"].Success
                ? folder.EndsWith($".{name.Groups["qualifier"].Value}", StringComparison.Ordinal)
                : folder == Parts[0] || file.Folder.StartsWith($"{folder}.", StringComparison.Ordinal) || file.Code.Contains($"using {folder};", StringComparison.Ordinal)
            select (From: file.Folder, Use: (file.Path, folder))).Distinct().ToLookup(use => use.From, use => use.Use);
    }

    [GeneratedRegex("(?<= |^)//.*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex(@"^(?:\w+ )*(?:class|struct|record|interface|enum|delegate \S+) (\w+)\b(?! \w)", RegexOptions.Multiline)]
    private static partial Regex TypeName();

    // Finds each word of a dotted name, with the word before it.
    [GeneratedRegex(@"(?:(?<=\b(?<qualifier>\w+)\.)|(?<![\w.]))(?<type>[A-Z]\w*)")]
    private static partial Regex Name();

    [GeneratedRegex(@"\bNetcd\.(?:(?<files>Bbolt|Raft|State|Store|Wal)|Api|Daemon|Peer|Server)\b|\b(?<files>State)\.(?:Machine|Directory)\.")]
    private static partial Regex OfMember();
}
