using System.Diagnostics;
using Netcd.TestKit;

namespace Netcd.NuGet.Tests;

/// <summary>
/// A local feed, and projects outside the checkout that each refer to one of its packages. They have a home directory and a
/// package cache of their own, and need no network. NETCD_FEED names a folder of packages to use instead of packing.
/// </summary>
public sealed class OutsideProjects : IAsyncLifetime, IDisposable
{
    private readonly TemporaryDirectory _root = new();

    public static string Programs => $"{Fixtures.RepositoryRoot}/tests/Netcd.NuGet.Tests/Programs";

    public string Feed => GivenFeed is { } given ? Path.GetFullPath(given, Fixtures.RepositoryRoot) : _root.File("feed");

    private static string? GivenFeed => Environment.GetEnvironmentVariable("NETCD_FEED");

    public async Task InitializeAsync()
    {
        Directory.CreateDirectory(_root.File("home"));
        Directory.CreateDirectory(_root.File("tmp"));
        if (GivenFeed is null)
        {
            Directory.CreateDirectory(Feed);
            var names = await RunAsync($"{Fixtures.RepositoryRoot}/packaging/nuget/build", "unused", Feed, "1.2.3-test.4+g5");
            Assert.Equal(
                Directory.GetFiles(Feed).Select(Path.GetFileName).Order(),
                names.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order());
        }

        // The solution's restore has left the other dependencies in the user's cache.
        var cache = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? $"{Environment.GetFolderPath(Environment.SpecialFolder.UserProfile)}/.nuget/packages";
        Write("projects/nuget.config", $"""
            <configuration>
              <packageSources><clear /><add key="feed" value="{Feed}" /><add key="cache" value="{cache}" /></packageSources>
              <packageSourceMapping>
                <packageSource key="feed"><package pattern="Netcd.*" /></packageSource>
                <packageSource key="cache"><package pattern="*" /></packageSource>
              </packageSourceMapping>
            </configuration>
            """);
        string[] projects =
        [
            AddReadme("Netcd.Client", "Microsoft.NET.Sdk.Web"),
            AddReadme("Netcd.Extensions.Configuration"),
            AddReadme("Netcd.Testing"),
            Add("ReleasedClient", "Netcd.Client", File.ReadAllText($"{Programs}/ReleasedClient.cs")),
            Add("ManyStarts", "Netcd.Testing", File.ReadAllText($"{Programs}/ManyStarts.cs")),
        ];
        Write("projects/All.slnx", $"<Solution>{string.Concat(projects.Select(path => $"<Project Path='{path}' />"))}</Solution>");
        await RunAsync("dotnet", "build", "projects/All.slnx", "-v", "q", "--disable-build-servers");
    }

    public Task<string> RunProjectAsync(string name, params string[] arguments) =>
        RunAsync("dotnet", [$"projects/{name}/bin/Debug/net10.0/{name}.dll", .. arguments]);

    /// <summary>Runs a program that must succeed, and returns its standard output.</summary>
    public async Task<string> RunAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = _root.Path, RedirectStandardOutput = true, RedirectStandardError = true,
        };
        start.Environment["HOME"] = start.Environment["DOTNET_CLI_HOME"] = _root.File("home");
        start.Environment["NUGET_PACKAGES"] = _root.File("home/packages");
        start.Environment["TMPDIR"] = _root.File("tmp");
        start.Environment["DOTNET_NOLOGO"] = start.Environment["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1";
        start.Environment["DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE"] = "true";
        start.Environment["DOTNET_GENERATE_ASPNET_CERTIFICATE"] = "false";
        start.Environment["NETCD_NUGET_REUSE"] = "yes";
        start.Environment["FEED"] = Feed;
        using var process = Process.Start(start)!;
        try
        {
            var texts = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync())
                .WaitAsync(TimeSpan.FromMinutes(10));
            await process.WaitForExitAsync();
            Assert.True(process.ExitCode == 0, $"{program} {arguments[0]} ended with {process.ExitCode}:\n{texts[0]}{texts[1]}");
            return texts[0];
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _root.Dispose();

    private string AddReadme(string package, string sdk = "Microsoft.NET.Sdk") => Add(
        $"Readme.{package}", package, PackageReadme.Blocks(package, "csharp").Replace($"\"{PackageReadme.Endpoint}\"", "args[0]"), sdk);

    private string Add(string name, string package, string code, string sdk = "Microsoft.NET.Sdk")
    {
        Write($"projects/{name}/Program.cs", code);
        Write($"projects/{name}/{name}.csproj", $"""
            <Project Sdk="{sdk}">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net10.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <RunAnalyzers>false</RunAnalyzers>
              </PropertyGroup>
              <ItemGroup><PackageReference Include="{package}" Version="*-*" /></ItemGroup>
            </Project>
            """);
        return $"{name}/{name}.csproj";
    }

    private void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_root.File(name))!);
        File.WriteAllText(_root.File(name), text);
    }
}
