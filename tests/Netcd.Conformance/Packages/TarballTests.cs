using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Packages.Images;
using Netcd.TestKit;

namespace Netcd.Conformance.Packages;

public sealed class TarballTests
{
    [Fact]
    public async Task The_tarball_has_the_layout_of_a_release_of_etcd_and_the_same_programs()
    {
        const string Script = """
            cd "$0"
            tar -tvzf netcd-v1.2.3-linux-*.tar.gz --utc | awk '{ sub(/amd64|arm64/, "ARCH"); print $1, $2, $4, $6 }'
            tar -xzf ./*.tar.gz --strip-components=1
            for program in etcd etcdctl etcdutl; do cmp $program "$1/$program"; done
            env -i ./etcd --version | grep '^etcd Version'
            """;
        Programs.NeedNative();
        using var directory = new TemporaryDirectory();
        _ = (await BuiltImages.BuildAsync("tarball", BuiltImages.Bin, directory.Path, "1.2.3", umask: "077")).Success;

        // Without Node.js, ./publish leaves the console out.
        var console = File.Exists(Path.Combine(BuiltImages.Bin, "etcdctl-console")) ? "\n-rwxr-xr-x 0/0 2023-11-14 netcd-v1.2.3-linux-ARCH/etcdctl-console" : "";
        Assert.Equal(
            $"""
            drwxr-xr-x 0/0 2023-11-14 netcd-v1.2.3-linux-ARCH/
            -rw-r--r-- 0/0 2023-11-14 netcd-v1.2.3-linux-ARCH/LICENSE.md
            -rw-r--r-- 0/0 2023-11-14 netcd-v1.2.3-linux-ARCH/README.md
            -rw-r--r-- 0/0 2023-11-14 netcd-v1.2.3-linux-ARCH/THIRD-PARTY.md
            -rwxr-xr-x 0/0 2023-11-14 netcd-v1.2.3-linux-ARCH/etcd
            -rwxr-xr-x 0/0 2023-11-14 netcd-v1.2.3-linux-ARCH/etcdctl{console}
            -rwxr-xr-x 0/0 2023-11-14 netcd-v1.2.3-linux-ARCH/etcdutl
            etcd Version: 3.7.1

            """,
            (await ProcessRunner.RunAsync("sh", ["-ec", Script, directory.Path, BuiltImages.Bin])).Success);
    }
}
