using Netcd.Conformance.Cluster;
using Netcd.TestKit;

namespace Netcd.Conformance.Disks;

/// <summary>Makes the disk hang or fail for single members, which must run under <see cref="Runner"/>.</summary>
/// <remarks>
/// A frozen file system stays frozen when its test is killed, and its writers cannot be killed. This class holds back
/// the member's system calls instead. The member can be killed meanwhile, and the stall is a file lock, which the
/// kernel releases when this process exits.
/// </remarks>
internal sealed class DiskGate(string path) : IDisposable
{
    // As in disk-gate.py. No process has an ID as high as this.
    private const int FailureOffset = 1 << 23;

    private readonly FileStream _file = new(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite);

    public string[] Runner { get; } = RunnerFor(path);

    public void Stall(params IEnumerable<ManagedMember> members)
    {
        foreach (var member in members)
        {
            _file.Lock(member.Server.ProcessId, 1);
        }
    }

    /// <summary>Makes each sync of the member's process fail with an I/O error.</summary>
    public void Fail(ManagedMember member) => _file.Lock(FailureOffset + member.Server.ProcessId, 1);

    public void Resume(ManagedMember member)
    {
        _file.Unlock(member.Server.ProcessId, 1);
        _file.Unlock(FailureOffset + member.Server.ProcessId, 1);
    }

    public void ResumeAll() => _file.Unlock(0, int.MaxValue);

    public void Dispose() => _file.Dispose();

    private static string[] RunnerFor(string path)
    {
        Needs.PythonModule("seccomp");
        var script = Path.Combine(Fixtures.RepositoryRoot, "tests", "Netcd.Conformance", "Disks", "disk-gate.py");
        return ["/usr/bin/python3", "-B", script, path];
    }
}
