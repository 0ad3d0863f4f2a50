using System.IO.Compression;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Netcd.Testing;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.NuGet.Tests;

/// <summary>Uses the packages as other people's projects do.</summary>
public sealed class NuGetPackageTests(OutsideProjects outside, ITestOutputHelper log) : IClassFixture<OutsideProjects>
{
    public static TheoryData<string> Libraries => ["Netcd.Client", "Netcd.Extensions.Configuration", "Netcd.Testing"];

    [Theory]
    [MemberData(nameof(Libraries))]
    public async Task Code_of_the_readme_prints_what_the_readme_shows(string package)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        Assert.Equal(PackageReadme.Blocks(package, "text"), await outside.RunProjectAsync($"Readme.{package}", cluster.Endpoints[0]));
    }

    [Theory]
    [MemberData(nameof(Libraries))]
    public void Package_has_documentation_and_the_dependencies_of_its_project(string package)
    {
        using var zip = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(outside.Feed, $"{package}.*.nupkg")));
        Assert.Contains(zip.Entries, entry => entry.Name == $"{package}.xml");
        Assert.NotNull(zip.GetEntry("README.md"));

        var project = XDocument.Load($"{Fixtures.RepositoryRoot}/src/{package}/{package}.csproj");
        var spec = XDocument.Load(zip.GetEntry($"{package}.nuspec")!.Open()).Root!;
        Assert.Equal(
            project.Descendants("PackageReference").Select(one => one.Attribute("Include")!.Value).Order(),
            spec.Descendants(spec.Name.Namespace + "dependency").Select(one => one.Attribute("id")!.Value)
                .Where(id => id != "Netcd.Client").Order());
    }

    [Fact]
    public async Task Tool_installs_and_runs_as_its_readme_shows()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var script = PackageReadme.Blocks("Netcd.Ctl", "sh").Replace(PackageReadme.Endpoint, cluster.Endpoints[0]);
        Assert.EndsWith(PackageReadme.Blocks("Netcd.Ctl", "text"), await outside.RunAsync("bash", "-ec", script));
    }

    [Fact]
    public async Task Program_for_the_released_client_compiles_and_runs_unchanged()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        Assert.Equal(
            File.ReadAllText($"{OutsideProjects.Programs}/ReleasedClient.txt"),
            await outside.RunProjectAsync("ReleasedClient", cluster.Endpoints[0]));
    }

    // NETCD_STARTS is the number of starts on disk and with three members.
    [Fact]
    public async Task Hundred_starts_are_measured_and_leave_the_process_unchanged()
    {
        var output = await outside.RunProjectAsync("ManyStarts", "100", Environment.GetEnvironmentVariable("NETCD_STARTS") ?? "5");
        log.WriteLine(output);

        // The program fails if the process has changed. Times depend on the machine, so they are only reported.
        Assert.Equal(4, Regex.Count(output, @"median \S+ ms"));
    }
}
