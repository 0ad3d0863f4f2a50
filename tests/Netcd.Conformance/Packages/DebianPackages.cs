using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Packages;

/// <summary>netcd's Debian packages, made once for the tests. They are not compressed, which saves most of the time.</summary>
public sealed class DebianPackages : IAsyncLifetime, IDisposable
{
    // Changes go to an in-memory file system. No systemd runs there, and the policy lets no package start a service.
    private const string Enter = """
        ip link set lo up
        exec 3< "$1" 4< "$2" # These folders may be below /mnt.
        mount -t tmpfs tmpfs /mnt
        mkdir /mnt/changes /mnt/work /mnt/root
        mount -t overlay -o lowerdir=/,upperdir=/mnt/changes,workdir=/mnt/work overlay /mnt/root
        cd /mnt/root
        mount --rbind /dev dev
        mount -t proc proc proc
        mount -t tmpfs tmpfs run
        mkdir run/netcd run/debian
        mount --no-canonicalize --bind -o ro /proc/self/fd/3 run/netcd
        mount --no-canonicalize --bind -o ro /proc/self/fd/4 run/debian
        exec 3<&- 4<&-
        rm -rf usr/sbin/policy-rc.d etc/hosts etc/dpkg/dpkg.cfg.d
        printf '#!/bin/sh\nexit 101\n' > usr/sbin/policy-rc.d
        chmod +x usr/sbin/policy-rc.d
        echo 127.0.0.1 localhost > etc/hosts
        exec chroot . env -i PATH=/usr/sbin:/usr/bin bash -euxo pipefail -c "$3"
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly TemporaryDirectory _directory = new();

    internal static string Bin => Path.GetDirectoryName(Programs.Netcd)!;

    internal string Folder => _directory.File("debian");

    public async Task InitializeAsync()
    {
        Programs.NeedNative();
        Needs.Programs("dpkg-deb");
        _ = (await BuildAsync(Bin, Folder)).Success;
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _directory.Dispose();

    internal static Task<ProcessResult> BuildAsync(string bin, string folder, string umask = "022") =>
        ProcessRunner.RunAsync(
            "sh",
            [
                "-c", $"umask {umask}; SOURCE_DATE_EPOCH=1700000000 NETCD_DEB_COMPRESSION=none exec \"$0\" \"$@\"",
                Path.Combine(Fixtures.RepositoryRoot, "packaging/debian/build"), bin,
                Directory.CreateDirectory(folder).FullName, "1.2.3-rc.1",
            ],
            timeLimit: Limit);

    /// <summary>
    /// Runs a script on a temporary copy of this system, and returns its lines. netcd's packages are in /run/netcd, and
    /// Debian's in /run/debian. The copy has its own network, and its processes end with the script. Needs root.
    /// </summary>
    internal async Task<string[]> RunOnCopyOfSystemAsync(string script)
    {
        var debian = Needs.Download(Path.Combine(Programs.Peers, "debian", "etcd"), "tools/get-peers");
        Needs.Root();
        Needs.Programs("adduser", "groff", "systemd-analyze");
        var result = await ProcessRunner.RunAsync(
            "unshare",
            [
                "--net", "--mount", "--pid", "--fork", "--kill-child", "bash", "-ec", Enter, "bash", Folder, debian,
                "dpkg() { command dpkg --no-triggers \"$@\" >&2; }\n" + script,
            ],
            timeLimit: Limit);
        return result.Success.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
