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
    public static TheoryData<string> Libraries => [.. OutsideProjects.Readmes.Select(one => one.Package).Distinct()];

    public static IEnumerable<object[]> Readmes => OutsideProjects.Readmes.Select(one => new object[] { one.Package, one.Framework });

    [Theory]
    [MemberData(nameof(Readmes))]
    public async Task Code_of_the_readme_prints_what_the_readme_shows(string package, string framework)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        Assert.Equal(PackageReadme.Blocks(package, "text"), await outside.RunProjectAsync($"{package}-{framework}", cluster.Endpoints[0]));
    }

    // The compiler gets all of the client, so it also warns of code that this program does not call.
    [Fact]
    public async Task A_readme_runs_under_NativeAOT_and_the_client_causes_no_warning()
    {
        const string Package = "Netcd.Extensions.Configuration";
        Needs.Programs("gcc");
        var folder = await outside.PublishAsync(
            "Native",
            [Package],
            PackageReadme.Program(Package),
            $"<TargetFramework>net11.0</TargetFramework><RuntimeIdentifier>{OutsideProjects.Machine}</RuntimeIdentifier>"
            + "<PublishAot>true</PublishAot><CppCompilerAndLinker>gcc</CppCompilerAndLinker><TrimmerSingleWarn>false</TrimmerSingleWarn>",
            $"<TrimmerRootAssembly Include='Netcd.Client;{Package}' />");
        Assert.Empty(Directory.GetFiles(folder, "*.dll"));
        await using var cluster = await EtcdTestCluster.StartAsync();
        Assert.Equal(PackageReadme.Blocks(Package, "text"), await outside.RunAsync($"{folder}/Native", cluster.Endpoints[0]));
    }

    [Theory]
    [MemberData(nameof(Libraries))]
    public void Package_has_documentation_and_the_dependencies_of_its_project(string package)
    {
        using var zip = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(outside.Feed, $"{package}.*.nupkg")));
        Assert.Contains(zip.Entries, entry => entry.Name == $"{package}.xml");
        Assert.NotNull(zip.GetEntry("README.md"));

        var project = XDocument.Load($"{Fixtures.RepositoryRoot}/src/dotnet/{package}/{package}.csproj");
        var spec = XDocument.Load(zip.GetEntry($"{package}.nuspec")!.Open()).Root!;
        Assert.All(spec.Descendants(spec.Name.Namespace + "dependencies").Elements(), framework => Assert.Equal(
            project.Descendants("PackageReference").Select(one => one.Attribute("Include")!.Value).Order(),
            framework.Elements().Select(one => one.Attribute("id")!.Value).Where(id => !id.StartsWith("Netcd.", StringComparison.Ordinal)).Order()));
    }

    [Fact]
    public async Task Tools_install_and_run_as_their_readmes_show_and_also_with_the_managed_forms()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var script = PackageReadme.Blocks("Netcd.Ctl", "sh").Replace(PackageReadme.Endpoint, cluster.Endpoints[0]);
        Assert.EndsWith(PackageReadme.Blocks("Netcd.Ctl", "text"), await outside.RunAsync("bash", "-ec", script));
        var start = $"export PATH=$HOME/.dotnet/tools:$PATH ETCDCTL_ENDPOINTS={cluster.Endpoints[0]}\n";
        script = $"{start}etcdctl snapshot save snapshot.db\n{PackageReadme.Blocks("Netcd.Utl", "sh")}";
        Assert.EndsWith(PackageReadme.Blocks("Netcd.Utl", "text"), await outside.RunAsync("bash", "-ec", script));

        Assert.Equal(
            "2\njobs\n3\nhello\nhello\n1\n1\nhello\n",
            await outside.RunAsync("bash", "-ec", start + """
                sed -i 's/"configProperties": {/&"Netcd.NativeCalls": false,/' $(find ~/.dotnet/tools -name '*.runtimeconfig.json')
                grep -rl '"Netcd.NativeCalls": false' ~/.dotnet/tools --include='*.json' | wc -l
                etcdctl lock jobs -- sh -c 'echo ${ETCD_LOCK_KEY%/*}; exit 3' || echo $?
                { etcdctl snapshot save snapshot.db; etcdutl snapshot restore snapshot.db --data-dir=a; etcdutl defrag --data-dir=a; } >&2
                etcdutl get greeting --from=a --print-value-only
                { etcdctl backup run --to=backup --once; etcdutl restore --from=backup --data-dir=b; } >&2
                etcdutl get greeting --from=b --print-value-only
                DOTNET_SYSTEM_IO_DISABLEFILELOCKING=1 etcdutl defrag --data-dir=a 2>&1 | grep -c 'files cannot be locked here'
                DOTNET_SYSTEM_IO_DISABLEFILELOCKING=1 etcdctl snapshot save a/member/snap/db 2>&1 | grep -c '^Error: .*files cannot be locked here'
                flock backup/lock etcdutl get greeting --from=backup --print-value-only
                """));
    }

    [Fact]
    public async Task Program_for_the_released_client_compiles_and_runs_unchanged()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        Assert.Equal(
            File.ReadAllText($"{OutsideProjects.Programs}/ReleasedClient.txt"),
            await outside.RunProjectAsync("ReleasedClient", cluster.Endpoints[0]));
    }

    [Fact]
    public async Task An_AppHost_starts_a_program_after_its_cluster_and_stops_the_cluster() => Assert.Equal(
        "the program got the cluster's endpoints: True\nwrong: FailedToStart\nafter the stop: Unavailable\n",
        await outside.RunProjectAsync("AppHost"));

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
