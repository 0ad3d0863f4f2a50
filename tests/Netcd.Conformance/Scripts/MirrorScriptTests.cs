using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Scripts;

/// <summary>The arguments of <c>tools/mirror</c>. A script that prints its arguments replaces <c>dotnet</c>.</summary>
public sealed class MirrorScriptTests
{
    private const string Rest = "--nologo --filter FullyQualifiedName~MakeMirrorTests --logger console;verbosity=detailed";

    [Theory]
    [InlineData("",                 0, "100000 test tests/Netcd.Conformance -c Release " + Rest)]
    [InlineData("500",              0, "500 test tests/Netcd.Conformance -c Release " + Rest)]
    [InlineData("--no-build",       0, "100000 test tests/Netcd.Conformance -c Release --no-build " + Rest)]
    [InlineData("--no-build 500",   0, "500 test tests/Netcd.Conformance -c Release --no-build " + Rest)]
    [InlineData("--nobuild",        2, "")]
    [InlineData("500 --no-build",   2, "")]
    public async Task Arguments_determine_the_number_of_keys_and_whether_to_build(
        string arguments, int exitCode, string expected)
    {
        using var directory = new TemporaryDirectory();
        var program = directory.File("dotnet.sh");
        await File.WriteAllTextAsync(program, "#!/bin/sh\necho \"$NETCD_MIRROR_KEYS $*\"\n");
        ProgramFile.Install(program, directory.File("bin/dotnet"));
        var result = await ProcessRunner.RunAsync(
            Path.Combine(Fixtures.RepositoryRoot, "tools/mirror"),
            arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            environment: new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["PATH"] = $"{directory.File("bin")}:{Environment.GetEnvironmentVariable("PATH")}",
            });
        Assert.Equal((exitCode, expected), (result.ExitCode, result.Output.TrimEnd('\n')));
        Assert.Equal(exitCode == 0, result.Error.Length == 0);
    }
}
