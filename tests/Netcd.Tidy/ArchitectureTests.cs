using System.Text.RegularExpressions;

namespace Netcd.Tidy;

/// <summary>Checks that the projects follow the table in ARCHITECTURE.md.</summary>
public sealed partial class ArchitectureTests
{
    private static readonly Dictionary<string, string[]?> Allowed = ReadTable();

    public static TheoryData<string> Projects() =>
        [.. Checkout.Files.Where(file => ProjectFile().IsMatch(file)).Select(Checkout.ProjectOf)];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Project_refers_only_to_projects_that_the_table_allows(string project)
    {
        Assert.True(Allowed.ContainsKey(project), $"{project} is not in the table of ARCHITECTURE.md");
        var text = Checkout.Text(Checkout.Files.Single(file => file.EndsWith($"/{project}.csproj", StringComparison.Ordinal)));
        foreach (Match reference in Reference().Matches(text))
        {
            var target = reference.Groups[1].Value;
            Assert.True(
                Allowed[project] is null || Allowed[project]!.Contains(target, StringComparer.Ordinal),
                $"{project} refers to {target}");
        }
    }

    [Fact]
    public void Every_project_in_the_table_exists() =>
        Assert.Empty(Allowed.Keys.Except(Checkout.Files.Where(file => ProjectFile().IsMatch(file)).Select(Checkout.ProjectOf), StringComparer.Ordinal));

    [Fact]
    public void The_picture_of_layers_has_every_project_above_those_that_it_refers_to()
    {
        var text = Checkout.Text("ARCHITECTURE.md");
        var layers = text[text.IndexOf('┌', text.IndexOf("## Projects", StringComparison.Ordinal))..].Split('└')[0].Split('├');
        var layerOf = layers.SelectMany((layer, depth) => Capitalized().Matches(layer).Select(name => (Name: $"Netcd.{name}", Depth: depth)))
            .ToDictionary(project => project.Name, project => project.Depth, StringComparer.Ordinal);

        Assert.Equal(
            Directory.GetFiles(Path.Combine(Checkout.Root, "src"), "*.csproj", new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2 })
                .Select(Path.GetFileNameWithoutExtension).Order(StringComparer.Ordinal),
            layerOf.Keys.Order(StringComparer.Ordinal));
        Assert.Empty(
            from project in layerOf
            from target in Allowed[project.Key] ?? []
            where layerOf[target] < project.Value
            select $"{project.Key} refers to {target}");
    }

    [Fact]
    public void Each_project_is_in_the_folder_of_its_column_in_the_picture()
    {
        var text = Checkout.Text("ARCHITECTURE.md");
        var rows = text[text.IndexOf('┌', text.IndexOf("## Projects", StringComparison.Ordinal))..].Split('└')[0].Split('\n').Select(row => row.Split('│'));
        string[] columns = ["member", "network", "tools", "dotnet"];
        var files = (
            from row in rows
            from cell in row.Index().Skip(1)
            from name in Capitalized().Matches(cell.Item)
            select $"src/{(row[0].Trim() == "base" ? "base" : columns[cell.Index - 1])}/Netcd.{name}/Netcd.{name}.csproj").ToList();

        Assert.NotEmpty(files);
        Assert.Empty(files.Except(Checkout.Files, StringComparer.Ordinal));
    }

    // A project also gets what the projects that it refers to have, so this follows the table to its end.
    [Fact]
    public void Only_commands_and_programs_know_the_command_line()
    {
        string[] commands = ["Netcd.Aspire.Hosting", "Netcd.CommandLine", "Netcd.Commands", "Netcd.Ctl", "Netcd.Daemon", "Netcd.Failpoints", "Netcd.Proxy", "Netcd.Testing", "Netcd.Utl", "Netcd.Windows"];

        Assert.Equal(commands, Allowed.Keys.Where(Reaches).Order(StringComparer.Ordinal));

        static bool Reaches(string project) => project == "Netcd.CommandLine" || Allowed[project]?.Any(Reaches) != false;
    }

    [Fact]
    public void Sources_and_queries_do_not_use_the_terminal() => Assert.Empty(
        from file in Checkout.Sources
        where file.Split('/') is ["src", "tools", "Netcd.Inspect" or "Netcd.Live" or "Netcd.Offline" or "Netcd.Backup" or "Netcd.Recording", ..]
        where Terminal().IsMatch(Checkout.Text(file))
        select file);

    [Fact]
    public void No_part_of_a_member_refers_back_to_it() => Assert.Empty(
        from file in Checkout.Sources
        where file.StartsWith("src/member/Netcd.Server/", StringComparison.Ordinal) && file != "src/member/Netcd.Server/Member.cs"
        where MemberAsType().IsMatch(Checkout.Text(file))
        select file);

    // Whoever has one of these types can change the applied state. Other parts get a view, or the call that they need.
    [Fact]
    public void Only_the_listed_parts_of_a_member_get_the_writable_store()
    {
        const string Server = "src/member/Netcd.Server/";
        string[] allowed =
        [
            // They hand it out.
            "Member.cs", "IMember.cs", "Jobs/Upkeep/MemberUpkeep.cs",

            // The applier's side.
            "Loops/Applying/", "Loops/Snapshots/SnapshotInstaller.cs", "Loops/Snapshots/SnapshotRequests.cs",

            // They defragment, commit, confirm the seal, or write the storage version.
            "Jobs/Defragmenting/Defragmentation.cs", "Jobs/Defragmenting/MemberDefragmenter.cs", "Jobs/Compaction/StoreLog.cs",
            "Loops/Snapshots/SnapshotKeeper.cs", "Loops/Snapshots/Housekeeper.cs", "Jobs/Damage/DatabaseSource.cs", "Jobs/Damage/HashComparison.cs",

            // It only takes the log.
            "Loops/Consensus/RaftNodes.cs",

            // They only count keys, and evaluate comparisons.
            "Jobs/KeyLimits/",

            // It only waits for compactions, and notices another backend.
            "Jobs/Erasing/MemberEraser.cs",

            // Its constructor takes the views from the result of the start. The last assertion checks the rest.
            "Loops/Shared/MemberCore.cs",
        ];

        Assert.Empty(
            from file in Checkout.Sources
            where file.StartsWith(Server, StringComparison.Ordinal) && WritableStore().IsMatch(Checkout.Text(file))
            where !allowed.Any(path => file.StartsWith(Server + path, StringComparison.Ordinal))
            select file);
        Assert.DoesNotMatch(WritableStore(), Checkout.Text(Server + "Loops/Shared/MemberCore.cs").Replace("BootResult boot)", "", StringComparison.Ordinal));
    }

    [Fact]
    public void Every_loop_is_in_the_table_of_loops()
    {
        var loops = Checkout.Sources.Where(file => file.StartsWith("src/", StringComparison.Ordinal))
            .SelectMany(file => LoopName().Matches(Checkout.Text(file))).Select(match => match.Groups[1].Value).ToList();

        Assert.NotEmpty(loops);
        Assert.All(loops, name => Assert.Contains($"\n| {name} | `", Checkout.Text("ARCHITECTURE.md"), StringComparison.Ordinal));
    }

    // Returns the projects to which each project may refer; null for all.
    private static Dictionary<string, string[]?> ReadTable()
    {
        var table = new Dictionary<string, string[]?>(StringComparer.Ordinal);
        foreach (Match row in Row().Matches(Checkout.Text("ARCHITECTURE.md")))
        {
            var cell = row.Groups[2].Value.Trim();
            table[row.Groups[1].Value] = cell switch
            {
                "nothing" => [],
                "all above" => null,
                _ => [.. cell.Split(", ").Select(name => "Netcd." + name)],
            };
        }

        return table;
    }

    [GeneratedRegex(@"\b[A-Z][\w.]+")]
    private static partial Regex Capitalized();

    [GeneratedRegex(@"\b(?:Console\.|Environment\.Exit|PosixSignalRegistration)")]
    private static partial Regex Terminal();

    [GeneratedRegex(@"^(?! *//).*\bI?Member\?? _?[a-z]\w*[;,)]", RegexOptions.Multiline)]
    private static partial Regex MemberAsType();

    [GeneratedRegex(
        @"^(?! *//).*\b(?:BootResult|MemberParts|MvccStore|Backend|ClusterState|AuthStore|AlarmStore|ApplyChecks|LeaseBucket)[?>]* (?!with\b)\w",
        RegexOptions.Multiline)]
    private static partial Regex WritableStore();

    [GeneratedRegex("""(?:NewLoop|new ChoreLoop)\("([^"]+)""")]
    private static partial Regex LoopName();

    [GeneratedRegex(@"^\| `(Netcd\.[\w.]+)` \|[^|]*\|([^|]*)\|", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex("""<ProjectReference Include="[^"]*/([\w.]+)\.csproj""")]
    private static partial Regex Reference();

    [GeneratedRegex(@"^(?:src|tests)/(?:[a-z]+/)?(Netcd\.[\w.]+)/\1\.csproj$(?<!(?:Tests|Conformance|Fuzzing|Tidy)\.csproj)")]
    private static partial Regex ProjectFile();
}
