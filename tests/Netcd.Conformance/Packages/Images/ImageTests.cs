using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Packages.Images;

/// <summary>The content and format of the container images.</summary>
[Collection(nameof(SharedImages))]
public sealed class ImageTests(BuiltImages images)
{
    [Fact]
    public void Configuration_is_that_of_etcds_image()
    {
        var configuration = images.ConfigurationOf(BuiltImages.Tag)["config"]!;
        Assert.Equal("0", $"{configuration["User"]}");
        Assert.Equal("/var/lib/etcd/", $"{configuration["WorkingDir"]}");
        Assert.Equal("""["/usr/local/bin/etcd"]""", configuration["Cmd"]!.ToJsonString());
        Assert.Equal("""{"2379/tcp":{},"2380/tcp":{}}""", configuration["ExposedPorts"]!.ToJsonString());
        Assert.Equal(["PATH", "SSL_CERT_FILE"], configuration["Env"]!.AsArray().Select(variable => $"{variable}".Split('=')[0]));
        Assert.Null(configuration["Entrypoint"]);
    }

    [Fact]
    public async Task Default_image_has_only_our_programs_and_names_its_packages()
    {
        var root = images.RootOf(BuiltImages.Tag);
        var found = await ProcessRunner.RunAsync("find", [root, "-type", "f", "-perm", "/111", "!", "-name", "*.so.*", "-printf", "%f "]);
        Assert.Equal(ProgramNames(), found.Success.TrimEnd().Split(' ').Order(StringComparer.Ordinal));
        Assert.Contains("ID=debian", File.ReadLines($"{root}/etc/os-release"));
        Assert.Contains("-----BEGIN CERTIFICATE-----", File.ReadLines($"{root}/etc/ssl/certs/ca-certificates.crt"));
        foreach (var package in new[] { "libc6", "libssl3", "ca-certificates" })
        {
            Assert.Contains($"Package: {package}", File.ReadLines($"{root}/var/lib/dpkg/status.d/{package}"));
            Assert.NotEmpty(File.ReadLines($"{root}/usr/share/doc/{package}/copyright"));
        }
    }

    [Fact]
    public async Task Commands_of_the_shell_image_work()
    {
        using var container = new Container(images, BuiltImages.ShellTag);
        var result = await container.RunAsync("sh", "-ec", """
            pwd
            tar -c /etc/nsswitch.conf | tar -xO | cat
            echo unknown: $(ls /bin | grep -vxF "busybox
            $(busybox --list)")
            etcdutl version | grep -o ^etcdutl
            """);
        Assert.Equal("/var/lib/etcd\nhosts: files dns\nunknown:\netcdutl\n", result.Success);

        // Only the console's own program checks the address.
        var console = await container.RunAsync("etcdctl", "console", "--listen=:1");
        Assert.Contains(ProgramNames().Length == 4 ? "needs TLS" : "needs the program", console.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Archive_is_also_in_the_format_of_docker()
    {
        var source = $"docker-archive:{images.Archives[0]}:localhost/netcd:{BuiltImages.Tag}";
        var configuration = JsonNode.Parse(await BuiltImages.ToolAsync("skopeo", "inspect", "--config", source));
        Assert.Equal($"{images.ConfigurationOf(BuiltImages.Tag)}", $"{configuration}");
    }

    [Theory]
    [InlineData(2, BuiltImages.Tag, BuiltImages.KubeadmTag)]
    [InlineData(3, BuiltImages.ShellTag, BuiltImages.KubeadmTag + "-shell")]
    public async Task Image_for_kubeadm_differs_only_in_its_name_and_the_release_of_the_tools(
        int archive, string usualTag, string tag)
    {
        var expected = images.ConfigurationOf(usualTag);
        expected["config"]!["Env"]!.AsArray().Add("NETCD_TOOLS_VERSION=3.7");
        var source = $"docker-archive:{images.Archives[archive]}:localhost/netcd/etcd:{tag}";
        Assert.Equal($"{expected}", $"{JsonNode.Parse(await BuiltImages.ToolAsync("skopeo", "inspect", "--config", source))}");
    }

    [Fact]
    public async Task Second_build_from_copies_of_the_programs_has_the_same_bytes()
    {
        using var folder = CopyPrograms();
        _ = (await BuiltImages.BuildAsync("images", folder.Path, folder.Path, umask: "077")).Success;
        Assert.Equal(4, images.Archives.Length);
        foreach (var archive in images.Archives)
        {
            Assert.Equal("", (await ProcessRunner.RunAsync("cmp", [archive, folder.File(Path.GetFileName(archive))])).Success);
        }
    }

    [Theory]
    [InlineData("echo text > etcdctl",                        "1.0.0", "etcdctl is not a program for amd64 or arm64")]
    [InlineData("touch etcd.dll",                             "1.0.0", "etcd is not a native program")]
    [InlineData("cp /bin/bash etcd",                          "1.0.0", "etcd needs libtinfo.so.6")]
    [InlineData("sed -i s/GLIBC_2.17/GLIBC_9.17/ etcdutl",    "1.0.0", "etcdutl needs GLIBC_9.17")]
    [InlineData("true",                                       "1/0",   "cannot be the tag of an image")]
    public async Task Bad_input_makes_no_image(string change, string version, string message)
    {
        using var folder = CopyPrograms();
        _ = (await ProcessRunner.RunAsync("env", ["-C", folder.Path, "sh", "-c", change])).Success;
        var result = await BuiltImages.BuildAsync("images", folder.Path, folder.Path, version);
        Assert.Equal(2, result.ExitCode);
        Assert.Contains(message, result.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(folder.Path, "*.tar"));
    }

    // Without Node.js, ./publish leaves the console out.
    private static string[] ProgramNames() =>
        File.Exists(Path.Combine(BuiltImages.Bin, "etcdctl-console")) ? ["etcd", "etcdctl", "etcdctl-console", "etcdutl"] : ["etcd", "etcdctl", "etcdutl"];

    private static TemporaryDirectory CopyPrograms()
    {
        var folder = new TemporaryDirectory();
        foreach (var program in ProgramNames())
        {
            File.Copy(Path.Combine(BuiltImages.Bin, program), folder.File(program));
        }

        return folder;
    }
}
