using System.Diagnostics;
using System.Text.RegularExpressions;
using Netcd.TestKit;

namespace Netcd.Tidy;

/// <summary>Checks that the planted faults stay out of the product, and tests <c>tests/plants</c>, which puts them into a copy.</summary>
[Trait(TestGroup.Name, TestGroup.Slow)]
public sealed partial class PlantTests : IDisposable
{
    private const string Source = "src/member/Netcd.Wal/Log.cs";
    private const string Copy = $"artifacts/planted/{Source}";
    private const string Sync = "        Sync();\n";
    private const string Fault = "        if (!Plants.IsOn(Plant.NoSync)) Sync();\n";

    private readonly TemporaryDirectory _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public void The_product_has_no_planted_faults() =>
        Assert.Empty(
            Checkout.Files.Where(file => file.StartsWith("src/", StringComparison.Ordinal))
                .Where(file => Planted().IsMatch(Checkout.Text(file))));

    [Fact]
    public Task Every_patch_applies_and_every_fault_is_in_one() => RunAsync(Checkout.Root, "check", 0);

    [Fact]
    public async Task A_saved_fault_survives_edits_next_to_it()
    {
        await PlantAsync();
        Write(Source, Log(save: $"        Before();\n{Sync}        After();\n", close: Sync));

        await RunAsync(_root.Path, "edit", 0);

        Assert.Equal(Log(save: $"        Before();\n{Fault}        After();\n", close: Sync), File.ReadAllText($"{_root.Path}/{Copy}"));
    }

    [Theory]
    [InlineData("",          "occur 0 times in Save")]
    [InlineData(Sync + Sync, "occur 2 times in Save")]
    public async Task A_hunk_applies_neither_in_another_method_nor_in_one_of_two_places(string save, string message)
    {
        await PlantAsync();
        Write(Source, Log(save, close: Sync));

        Assert.Contains(message, await RunAsync(_root.Path, "check", 1), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fault_is_missed_until_it_has_followed_its_code_to_another_file()
    {
        await PlantAsync();
        File.Move($"{_root.Path}/{Source}", $"{_root.Path}/src/member/Netcd.Wal/Moved.cs");
        await RunAsync(_root.Path, "edit", 0);
        Assert.Contains("no patch plants NoSync", await RunAsync(_root.Path, "save", 1), StringComparison.Ordinal);

        Write("artifacts/planted/src/member/Netcd.Wal/Moved.cs", Log(save: Fault, close: Sync));

        await RunAsync(_root.Path, "save", 0);
    }

    [Fact]
    public async Task Edits_of_the_copy_are_not_overwritten()
    {
        await PlantAsync();
        Write(Copy, Log(save: Fault, close: Fault));

        Assert.Contains("the copy has edits", await RunAsync(_root.Path, "build", 1), StringComparison.Ordinal);
    }

    private static string Log(string save, string close) =>
        $"class Log\n{{\n    void Save()\n    {{\n{save}    }}\n\n    void Close()\n    {{\n{close}    }}\n}}\n";

    private static async Task<string> RunAsync(string root, string command, int status)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        using var process = Process.Start(
            new ProcessStartInfo("python3", [$"{root}/tests/plants", command]) { RedirectStandardOutput = true, RedirectStandardError = true })!; // Null only with a shell.
        var output = process.StandardOutput.ReadToEndAsync(limit.Token);
        var errors = await process.StandardError.ReadToEndAsync(limit.Token);
        await process.WaitForExitAsync(limit.Token);
        Assert.True(process.ExitCode == status, $"status {process.ExitCode}\n{await output}{errors}");
        return errors;
    }

    [GeneratedRegex(@"\b[Pp]lant(s|ed)?\b")]
    private static partial Regex Planted();

    private async Task PlantAsync()
    {
        Write("tests/plants", Checkout.Text("tests/plants"));
        Write("tests/Netcd.Simulation/Planted/Plant.cs", "    None,\n    NoSync,\n");
        Write(Source, Log(save: Sync, close: Sync));
        await RunAsync(_root.Path, "edit", 0);
        Write(Copy, Log(save: Fault, close: Sync));
        await RunAsync(_root.Path, "save", 0);
    }

    private void Write(string file, string text)
    {
        var path = Path.Combine(_root.Path, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!); // The path has a folder.
        File.WriteAllText(path, text);
    }
}
