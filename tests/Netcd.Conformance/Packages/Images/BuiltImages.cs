using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Packages.Images;

/// <summary>The images of the programs under test, copied by skopeo and unpacked by umoci.</summary>
public sealed class BuiltImages : IAsyncLifetime, IDisposable
{
    internal const string Version = "1.2.3+g0a";
    internal const string Tag = "1.2.3-g0a";
    internal const string ShellTag = Tag + "-shell";
    internal const string KubeadmTag = "3.7.999-netcd.1.2.3.build-g0a";

    private readonly TemporaryDirectory _directory = new();

    internal static string Bin => Path.GetDirectoryName(Programs.Netcd)!;

    /// <summary>The files of the default image and of the one with a shell, and then the same two for kubeadm.</summary>
    internal string[] Archives { get; private set; } = [];

    /// <summary>Runs <c>packaging/KIND/build</c> as <c>./package</c> does.</summary>
    internal static Task<ProcessResult> BuildAsync(
        string kind, string bin, string folder, string version = Version, string umask = "022") =>
        ProcessRunner.RunAsync(
            "sh",
            [
                "-c", $"umask {umask}; SOURCE_DATE_EPOCH=1700000000 NETCD_GZIP_LEVEL=1 exec \"$@\"", "sh",
                Path.Combine(Fixtures.RepositoryRoot, "packaging", kind, "build"), bin, folder, version,
            ]);

    internal static async Task<string> ToolAsync(string name, params string[] arguments) =>
        (await ProcessRunner.RunAsync(name, arguments)).Success;

    internal string RootOf(string tag) => _directory.File($"{tag}/rootfs");

    internal JsonNode ConfigurationOf(string tag) => JsonNode.Parse(File.ReadAllText(_directory.File($"{tag}.json")))!;

    public async Task InitializeAsync()
    {
        Needs.Root();
        Programs.NeedNative();
        Needs.Download(Path.Combine(Programs.Peers, "images"), "packaging/images/get-base");
        var names = (await BuildAsync("images", Bin, _directory.Path)).Success;
        Archives = [.. names.TrimEnd().Split('\n').Select(_directory.File)];
        foreach (var (archive, tag) in Archives.Zip([Tag, ShellTag]))
        {
            var image = $"{_directory.File("layout")}:{tag}";
            await ToolAsync("skopeo", "copy", $"oci-archive:{archive}:{tag}", $"oci:{image}");
            await ToolAsync("umoci", "unpack", $"--image={image}", _directory.File(tag));
            await File.WriteAllTextAsync(
                _directory.File($"{tag}.json"), await ToolAsync("skopeo", "inspect", "--config", $"oci:{image}"));
        }
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _directory.Dispose();
}
