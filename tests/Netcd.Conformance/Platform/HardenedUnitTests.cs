using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Platform;

/// <summary>The native server with the restrictions of a hardened systemd unit.</summary>
public sealed class HardenedUnitTests
{
    [Fact]
    public async Task A_member_works_with_the_restrictions_of_a_hardened_unit()
    {
        Needs.Root();
        Programs.NeedNative();
        Needs.PythonModule("seccomp");
        Needs.Programs("systemd-analyze");
        using var directory = new TemporaryDirectory();
        var data = Directory.CreateDirectory(directory.File("data")).FullName;
        string[] unit =
        [
            "/usr/bin/python3",
            Path.Combine(Fixtures.RepositoryRoot, "tests", "Netcd.Conformance", "Platform", "hardened-unit.py"), data,
        ];
        await CheckRestrictionsAsync(unit, directory.File("elsewhere"));

        await using (var member = LocalMember.LaunchUnder(unit, data))
        {
            await member.WaitReadyAsync();
            using var client = new V3Client(member.ClientUrl);
            await client.PutAsync("a", "1");
            await client.DefragmentAsync();
            await client.PutAsync("b", "2");
            Assert.Equal(0, (await ProcessRunner.RunAsync("kill", ["-TERM", $"{member.ProcessId}"])).ExitCode);
            await member.WaitForExitAsync();
            Assert.Contains("closed etcd server", member.Log, StringComparison.Ordinal);
        }

        await using (var member = LocalMember.LaunchUnder(unit, data))
        {
            await member.WaitReadyAsync();
            using var client = new V3Client(member.ClientUrl);
            Assert.Equal(["1", "2"], (await client.EverythingAsync()).Kvs.Select(kv => kv.Value.ToStringUtf8()));
        }
    }

    /// <summary>Checks that each restriction is effective. Otherwise the test above would prove nothing.</summary>
    private static async Task CheckRestrictionsAsync(string[] unit, string otherFile)
    {
        const string Attempts = """
            import ctypes, mmap, sys
            def refused(attempt):
                try:
                    attempt()
                except OSError as problem:
                    return problem.strerror
            libc = ctypes.CDLL(None, use_errno=True)
            print(refused(lambda: open(sys.argv[1], "w")))
            print(refused(lambda: mmap.mmap(-1, 4096, prot=mmap.PROT_READ | mmap.PROT_WRITE | mmap.PROT_EXEC)))
            print(libc.prctl(39, 0, 0, 0, 0)) # PR_GET_NO_NEW_PRIVS
            print(libc.chroot(b"/"), ctypes.get_errno())
            """;
        var attempts = await ProcessRunner.RunAsync(unit[0], [.. unit[1..], "/usr/bin/python3", "-c", Attempts, otherFile]);
        Assert.Equal("Read-only file system\nPermission denied\n1\n-1 1\n", attempts.Success);
    }
}
