using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Containers;

/// <summary>
/// A root directory with the three programs and the libraries listed in docs/guides/installing.md, and nothing else. Programs
/// run in it as a container runtime runs them for a numeric user: without HOME and /etc/passwd, with /proc and /dev
/// from outside, and read-only except for /data.
/// </summary>
internal sealed partial class SmallImage : IDisposable
{
    private const string Document = "docs/guides/installing.md";
    private const string User = "54321";

    // The mounts disappear with the last process in the namespace. The member replaces the shell, so it has the shell's
    // process ID.
    private const string Enter = $"""
        set -e
        root=$1 data=$2 program=/bin/$(basename "$3")
        shift 3
        mount --bind "$root" "$root"
        mount --bind "$data" "$root/data"
        for folder in proc dev; do
          mount --bind "/$folder" "$root/$folder"
          mount -o remount,bind,ro "$root/$folder"
        done
        mount -o remount,bind,ro "$root"
        exec env -i "$(command -v chroot)" --userspec={User}:{User} --groups= "$root" "$program" "$@"
        """;

    private static readonly string Loader = RuntimeInformation.ProcessArchitecture == Architecture.Arm64
        ? "/lib/ld-linux-aarch64.so.1"
        : "/lib64/ld-linux-x86-64.so.2";

    private static readonly string[] Libraries = [Loader, .. ReadDocument()];

    private readonly TemporaryDirectory _directory = new();

    private SmallImage()
    {
    }

    /// <summary>The command to put in front of a program's command line, so that the copy in this image runs.</summary>
    public IReadOnlyList<string> Runner =>
        ["unshare", "--mount", "sh", "-c", Enter, "sh", Root, _directory.File("data")];

    public string Root => _directory.File("root");

    /// <summary>The directory that the programs see as /data.</summary>
    public string Data => _directory.File("data");

    /// <param name="isWithout">Omits the libraries whose name starts with this.</param>
    public static async Task<SmallImage> CreateAsync(string? isWithout = null)
    {
        Needs.Root();
        Programs.NeedNative();
        var image = new SmallImage();
        foreach (var folder in new[] { "bin", "proc", "dev", "data", "pki" })
        {
            Directory.CreateDirectory(Path.Combine(image.Root, folder));
        }

        foreach (var program in new[] { Programs.Netcd, Programs.NetcdCtl, Programs.NetcdUtl })
        {
            File.Copy(program, Path.Combine(image.Root, "bin", Path.GetFileName(program)));
        }

        var known = (await ProcessRunner.RunAsync("ldconfig", ["-p"])).Success;
        foreach (var library in Libraries)
        {
            if (isWithout is null || !library.StartsWith(isWithout, StringComparison.Ordinal))
            {
                image.Add(library, known);
            }
        }

        new TestCertificates(Path.Combine(image.Root, "pki")).WithKubeadmSet();
        Directory.CreateDirectory(image.Data);
        await ProcessRunner.RunAsync("chown", ["-R", User, image.Data, Path.Combine(image.Root, "pki")]);

        // Temporary directories are accessible only to their owner.
        await ProcessRunner.RunAsync("chmod", ["755", Path.GetDirectoryName(image.Root)!]);
        return image;
    }

    /// <summary>Runs etcdctl or etcdutl until it ends.</summary>
    public Task<ProcessResult> RunAsync(string program, params string[] arguments) =>
        ProcessRunner.RunAsync(Runner[0], [.. Runner.Skip(1), program, .. arguments]);

    public void Dispose() => _directory.Dispose();

    // Returns the first column of the table of libraries: the names in backticks.
    private static string[] ReadDocument()
    {
        var files = File.ReadLines(Path.Combine(Fixtures.RepositoryRoot, Document))
            .Where(line => line.StartsWith("| `lib", StringComparison.Ordinal))
            .Select(row => row.Split('|')[1]);
        return [.. files.SelectMany(cell => LibraryName().Matches(cell)).Select(match => match.Groups[1].Value)];
    }

    // Programs contain the path of their loader, which searches libraries where this machine has them.
    private void Add(string library, string known)
    {
        const string Arrow = " => ";
        var path = library == Loader
            ? library
            : known.Split('\n')
                .Where(line => line.TrimStart().StartsWith(library + " ", StringComparison.Ordinal))
                .Select(line => line[(line.IndexOf(Arrow, StringComparison.Ordinal) + Arrow.Length)..])
                .First(path => path.Contains("64", StringComparison.Ordinal));
        var copy = Root + path;
        Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
        File.Copy(path, copy);
    }

    [GeneratedRegex(@"`(lib[^`]+\.so\.[0-9]+)`")]
    private static partial Regex LibraryName();
}
