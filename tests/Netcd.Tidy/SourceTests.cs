using System.Text.RegularExpressions;

namespace Netcd.Tidy;

/// <summary>Checks rules for source files that no analyzer covers.</summary>
public sealed partial class SourceTests
{
    private const int LineCharactersMax = 120;
    private const int FileLinesMax = 800;
    private const long BlobBytesMax = 512 * 1024;

    [Fact]
    public void Lines_have_at_most_120_characters()
    {
        // Tests may have longer lines, for error messages and tables of cases.
        var tooLong = Checkout.Sources.Where(file => !IsTest(file)).SelectMany(file =>
            Checkout.Lines(file).Index().Where(line => line.Item.Length > LineCharactersMax)
                .Select(line => $"{file}:{line.Index + 1}"));
        Assert.Empty(tooLong);
    }

    [Fact]
    public void Files_have_at_most_800_lines() =>
        Assert.Empty(Checkout.Sources.Where(file => Checkout.Lines(file).Length > FileLinesMax));

    [Fact]
    public void No_file_contains_markers_of_unfinished_work() =>
        Assert.Empty(
            Checkout.Sources.Where(file => file != "tests/Netcd.Tidy/SourceTests.cs")
                .Where(file => LeftForLater().IsMatch(Checkout.Text(file))));

    // A frozen file system outlives a killed test. DiskGate stalls a member without one.
    [Fact]
    public void Nothing_freezes_a_file_system()
    {
        string[] freezers = ["fsfreeze", "xfs_freeze", "FIFREEZE"];
        Assert.Empty(
            Checkout.Files.Where(file => file != "tests/Netcd.Tidy/SourceTests.cs")
                .Where(file => freezers.Any(Checkout.Text(file).Contains)));
    }

    [Fact]
    public void No_test_is_skipped() =>
        Assert.Empty(
            Checkout.Sources
                .Where(file => file is not ("tests/Netcd.Tidy/SourceTests.cs"
                    or "tests/Netcd.Conformance/Infrastructure/ReleaseFactAttribute.cs"
                    or "tests/Netcd.Conformance/Infrastructure/ReleaseTheoryAttribute.cs"
                    or "tests/Netcd.Conformance/Scripts/LinterTheoryAttribute.cs"
                    or "tests/Netcd.Conformance/Backups/S3FactAttribute.cs"
                    or "tests/Netcd.Conformance/Kubernetes/KubernetesFactAttribute.cs"
                    or "tests/tools/Netcd.Tools.Tests/Kubernetes/Support/GoldenFactAttribute.cs"))
                .Where(file => SkipProperty().IsMatch(Checkout.Text(file))));

    [Fact]
    public void Unsafe_code_and_native_calls_are_in_two_folders()
    {
        var outside = Checkout.Sources
            .Where(file => !file.StartsWith("src/base/Netcd.Disk/Unsafe/", StringComparison.Ordinal))
            .Where(file => !file.StartsWith("src/base/Netcd.Native/", StringComparison.Ordinal))
            .Where(file => file is not ("bench/Netcd.Load/LoadSystemCalls.cs"
                or "tests/Netcd.Fuzzing/Engine/LibFuzzer.cs" or "tests/Netcd.TestRunner/Orphans.cs" or "tests/Netcd.Tidy/SourceTests.cs"))
            .Where(file => UnsafeCode().IsMatch(Checkout.Text(file)));
        Assert.Empty(outside);
    }

    [Fact]
    public void Only_the_projects_with_native_calls_allow_unsafe_code() =>
        Assert.Equal(
            ["src/base/Netcd.Disk/Netcd.Disk.csproj", "src/base/Netcd.Native/Netcd.Native.csproj", "tests/Netcd.Fuzzing/Netcd.Fuzzing.csproj"],
            Checkout.Files.Where(file => file.EndsWith(".csproj", StringComparison.Ordinal))
                .Where(file => Checkout.Text(file).Contains("<AllowUnsafeBlocks>true", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal));

    [Fact]
    public void No_file_is_larger_than_512_KiB() =>
        Assert.Empty(Checkout.Files.Where(file => new FileInfo(Path.Combine(Checkout.Root, file)).Length > BlobBytesMax));

    [Fact]
    public void No_folder_has_a_vague_name() =>
        Assert.Empty(Checkout.Sources.Where(file => VagueFolder().IsMatch(file)));

    private static bool IsTest(string file) =>
        file.StartsWith("tests/", StringComparison.Ordinal);

    [GeneratedRegex(@"\b(TODO|FIXME|XXX|HACK)\b|NotImplementedException")]
    private static partial Regex LeftForLater();

    [GeneratedRegex(@"\bunsafe\s+(class|struct|static|partial|void|fixed)|\[(Dll|Library)Import|\bUnsafe\.(As|Add|Read|Write)\b")]
    private static partial Regex UnsafeCode();

    [GeneratedRegex(@"\bSkip = ")]
    private static partial Regex SkipProperty();

    [GeneratedRegex("/(Models|Helpers|Utils|Common|Misc)/")]
    private static partial Regex VagueFolder();
}
