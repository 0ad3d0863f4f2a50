using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Netcd.TestKit;

namespace Netcd.NuGet.Tests;

/// <summary>
/// A local feed, and projects outside the checkout that each refer to one of its packages. They have a home directory and a
/// package cache of their own. Only .NET's packs are fetched, once, into the user's cache. NETCD_FEED names a folder of packages to use instead of packing.
/// </summary>
public sealed class OutsideProjects : IAsyncLifetime, IDisposable
{
    private const string WebSdk = "Microsoft.NET.Sdk.Web";
    private const string AppHostSdk = "Aspire.AppHost.Sdk/13.6.5";

    private readonly TemporaryDirectory _root = new();

    /// <summary>Each library, and the frameworks for which its README is compiled.</summary>
    public static IEnumerable<(string Package, string Framework)> Readmes =>
        Directory.GetFiles($"{Fixtures.RepositoryRoot}/packaging/nuget", "*.nuspec", SearchOption.AllDirectories).Order()
            .SelectMany(spec => Regex.Matches(File.ReadAllText(spec), "target=\"lib/(net[0-9.]+)\"")
                .Select(found => (Path.GetFileNameWithoutExtension(spec), found.Groups[1].Value)).Distinct());

    public static string Programs => $"{Fixtures.RepositoryRoot}/tests/dotnet/Netcd.NuGet.Tests/Programs";

    public string Feed => GivenFeed is { } given ? Path.GetFullPath(given, Fixtures.RepositoryRoot) : _root.File("feed");

    public static string Machine => $"linux-{RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant()}";

    private static string UserCache => Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? $"{Environment.GetFolderPath(Environment.SpecialFolder.UserProfile)}/.nuget/packages";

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
        Write("projects/nuget.config", $"""
            <configuration>
              <packageSources><clear /><add key="feed" value="{Feed}" /><add key="cache" value="{UserCache}" /></packageSources>
              <fallbackPackageFolders><add key="cache" value="{UserCache}" /></fallbackPackageFolders>
              <packageSourceMapping>
                <packageSource key="feed"><package pattern="Netcd.*" /></packageSource>
                <packageSource key="cache"><package pattern="*" /></packageSource>
              </packageSourceMapping>
            </configuration>
            """);
        await FetchPacksAsync(SettingsFor("net8.0"));
        await FetchPacksAsync(SettingsFor("net11.0"), AppHostSdk);
        string[] projects =
        [
            .. Readmes.Select(one => Add(
                $"{one.Package}-{one.Framework}", [one.Package], PackageReadme.Program(one.Package), SettingsFor(one.Framework))),
            Add("ReleasedClient", ["Netcd.Client"], File.ReadAllText($"{Programs}/ReleasedClient.cs"), SettingsFor("net11.0")),
            Add("AppHost", ["Netcd.Aspire.Hosting"], File.ReadAllText($"{Programs}/AppHost.cs"), SettingsFor("net11.0")),
            Add("ManyStarts", ["Netcd.Testing"], File.ReadAllText($"{Programs}/ManyStarts.cs"), SettingsFor("net11.0")),
        ];
        Write("projects/All.slnx", $"<Solution>{string.Concat(projects.Select(path => $"<Project Path='{path}' />"))}</Solution>");
        await BuildAllAsync();
    }

    public Task<string> RunProjectAsync(string name, params string[] arguments) => RunAsync(_root.File($"projects/{name}/out/{name}"), arguments);

    /// <summary>Publishes one more project, in which every warning is an error, and returns the folder of its program.</summary>
    public async Task<string> PublishAsync(string name, string[] packages, string code, string settings, string items = "")
    {
        await FetchPacksAsync(settings);
        var folder = _root.File($"projects/{name}/published");
        await RunAsync(
            "dotnet", "publish", $"projects/{Add(name, packages, code, settings, items)}", "-o", folder, "-v", "q", "--disable-build-servers");
        return folder;
    }

    /// <summary>Runs a program that must succeed, and returns its standard output.</summary>
    public Task<string> RunAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments);
        start.Environment["HOME"] = start.Environment["DOTNET_CLI_HOME"] = _root.File("home");
        start.Environment["NUGET_PACKAGES"] = _root.File("home/packages");
        return RunAsync(start);
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _root.Dispose();

    // The SDK has no runtime of .NET 8, so those programs bring their own.
    private static string SettingsFor(string framework) => $"<TargetFramework>{framework}</TargetFramework>"
        + (framework == "net8.0" ? $"<SelfContained>true</SelfContained><RuntimeIdentifier>{Machine}</RuntimeIdentifier>" : "");

    // Starting the compiler takes longer than compiling one of these projects, so they share one.
    private async Task BuildAllAsync()
    {
        var pipe = $"netcd-{Guid.NewGuid():N}";
        var sdk = (await RunAsync("dotnet", "msbuild", "projects/ManyStarts", "-getProperty:MSBuildToolsPath")).Trim();
        try
        {
            await RunAsync(
                "dotnet", "build", "projects/All.slnx", "-v", "q", "-m:1", "-p:UseSharedCompilation=true", $"-p:SharedCompilationId={pipe}");
        }
        finally
        {
            await RunAsync("dotnet", $"{sdk}/Roslyn/bincore/VBCSCompiler.dll", $"-pipename:{pipe}", "-shutdown");
        }
    }

    // Restores a project with these settings, and without our packages, with the user's own sources and cache.
    private Task<string> FetchPacksAsync(string settings, string sdk = WebSdk)
    {
        Write("packs/Packs.csproj", $"<Project Sdk='{sdk}'><PropertyGroup>{settings}</PropertyGroup></Project>");
        return RunAsync(new ProcessStartInfo("dotnet", ["restore", "packs", "-v", "q", "--disable-build-servers", "-p:NuGetAudit=false"]));
    }

    private async Task<string> RunAsync(ProcessStartInfo start)
    {
        (start.WorkingDirectory, start.RedirectStandardOutput, start.RedirectStandardError) = (_root.Path, true, true);
        start.Environment["TMPDIR"] = _root.File("tmp");
        start.Environment["DOTNET_NOLOGO"] = start.Environment["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1";
        start.Environment["DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE"] = "true";
        start.Environment["DOTNET_GENERATE_ASPNET_CERTIFICATE"] = "false";
        start.Environment["DOTNET_ROOT"] = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory());
        start.Environment["NETCD_NUGET_REUSE"] = "yes";
        start.Environment["FEED"] = Feed;
        using var process = Process.Start(start)!;
        try
        {
            var texts = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync())
                .WaitAsync(TimeSpan.FromMinutes(10));
            await process.WaitForExitAsync();
            Assert.True(process.ExitCode == 0, $"{start.FileName} {start.ArgumentList.FirstOrDefault()} ended with {process.ExitCode}:\n{texts[0]}{texts[1]}");
            return texts[0];
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    private string Add(string name, string[] packages, string code, string settings, string items = "")
    {
        var sdk = code.Contains("DistributedApplication", StringComparison.Ordinal) ? AppHostSdk
            : code.Contains("WebApplication", StringComparison.Ordinal) ? WebSdk
            : "Microsoft.NET.Sdk";
        Write($"projects/{name}/Program.cs", code);
        Write($"projects/{name}/{name}.csproj", $"""
            <Project Sdk="{sdk}">
              <PropertyGroup>
                {settings}
                <OutputType>Exe</OutputType>
                <OutDir>out/</OutDir>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <RunAnalyzers>false</RunAnalyzers>
                <CheckEolTargetFramework>false</CheckEolTargetFramework>
                <NoWarn>NU1603</NoWarn> <!-- The cache may have only a later release of a dependency. -->
                <InvariantGlobalization>true</InvariantGlobalization>
              </PropertyGroup>
              <ItemGroup>
                {string.Concat(packages.Select(package => $"<PackageReference Include='{package}' Version='*-*' />"))}
                {items}
              </ItemGroup>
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
