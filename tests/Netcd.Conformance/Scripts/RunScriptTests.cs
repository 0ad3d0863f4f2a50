using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Scripts;

/// <summary>
/// Tests which program <c>./run</c> starts. The repository here is small, and its server prints its process ID and
/// arguments.
/// </summary>
public sealed class RunScriptTests : IDisposable
{
    // The build leaves no compiler or MSBuild process running.
    private static readonly Dictionary<string, string> Environment = new(StringComparer.Ordinal)
    {
        ["MSBUILDDISABLENODEREUSE"] = "1",
        ["DOTNET_CLI_USE_MSBUILD_SERVER"] = "0",
        ["UseSharedCompilation"] = "false",
        ["NETCD_BIN"] = "",
    };

    private readonly TemporaryDirectory _repository = new();

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Run_starts_the_published_program_unless_sources_are_newer_and_then_builds_them()
    {
        const string Project = "src/member/Netcd.Daemon/Netcd.Daemon.csproj";
        const string Source = "src/member/Netcd.Daemon/Program.cs";
        const string Published = "artifacts/bin/etcd";
        ProgramFile.Install(Path.Combine(Fixtures.RepositoryRoot, "run"), _repository.File("run"));
        File.Copy(Path.Combine(Fixtures.RepositoryRoot, "global.json"), _repository.File("global.json"));
        Write("Directory.Build.props", "<Project />");
        Write("src/Programs.slnf", File.ReadAllText(Path.Combine(Fixtures.RepositoryRoot, "src/Programs.slnf")));
        var projects = "";
        foreach (var (folder, name, program) in new[] { ("member", "Daemon", "etcd"), ("tools", "Ctl", "etcdctl"), ("tools", "Utl", "etcdutl") })
        {
            var project = $"src/{folder}/Netcd.{name}/Netcd.{name}.csproj";
            projects += $"<Project Path=\"{project}\" />";
            Write($"src/{folder}/Netcd.{name}/Program.cs", SourceThatPrints(program));
            Write(project, $"""
                <Project Sdk="Microsoft.NET.Sdk">
                  <PropertyGroup>
                    <TargetFramework>net11.0</TargetFramework>
                    <OutputType>Exe</OutputType>
                    <AssemblyName>{program}</AssemblyName>
                  </PropertyGroup>
                </Project>
                """);
        }

        Write("Netcd.slnx", $"<Solution>{projects}</Solution>");

        Assert.Equal("etcd --name=a b", await RunAsync(builds: true));
        Assert.Equal("etcdctl --demo --name=a b", await RunAsync(builds: false, "etcdctl", "--demo"));
        Assert.Equal("etcdutl --name=a b", await RunAsync(builds: false, "etcdutl"));

        Write("published", "#!/bin/sh\necho $$\necho published \"$@\"\n");
        ProgramFile.Install(_repository.File("published"), _repository.File(Published));
        Assert.Equal("published --name=a b", await RunAsync(builds: false));

        // A newer tool would not wait for the build of the member that is started just before it.
        Write(Source, SourceThatPrints("second"));
        ProgramFile.Install(_repository.File("published"), _repository.File(Published + "ctl"));
        Assert.Equal("etcdctl --name=a b", await RunAsync(builds: true, "etcdctl"));
        Assert.Equal("second --name=a b", await RunAsync(builds: false));

        // Without changes there is no build. This project could not be built.
        Write(Project, "<Project>");
        File.SetLastWriteTimeUtc(_repository.File(Project), DateTime.UnixEpoch);
        Assert.Equal("second --name=a b", await RunAsync(builds: false));

        File.SetLastWriteTimeUtc(_repository.File(Project), DateTime.UtcNow);
        var refused = await ProcessRunner.RunAsync(_repository.File("run"), [], environment: Environment);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("error MSB", refused.Error, StringComparison.Ordinal);
    }

    private static string SourceThatPrints(string word) =>
        $$"""
        System.Console.WriteLine(System.Environment.ProcessId);
        System.Console.WriteLine("{{word}} " + string.Join(' ', args));
        """;

    /// <summary>
    /// Returns the output of the started program. The program must have replaced the script, so that it receives
    /// signals.
    /// </summary>
    private async Task<string> RunAsync(bool builds, params string[] arguments)
    {
        var result = await ProcessRunner.RunAsync(
            "sh", ["-c", "echo $$; exec \"$0\" \"$@\"", _repository.File("run"), .. arguments, "--name=a b"],
            environment: Environment);
        var lines = result.Success.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(3, lines.Length);
        Assert.Equal(lines[0], lines[1]);
        Assert.Matches(builds ? @"^run: building .*\n\.{3} \d+ s$" : "^$", result.Error);
        return lines[2];
    }

    private void Write(string name, string text)
    {
        var path = _repository.File(name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}
