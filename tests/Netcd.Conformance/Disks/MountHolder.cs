using System.Diagnostics;

namespace Netcd.Conformance.Disks;

/// <summary>A process that has a file system in a mount namespace of its own, and answers each line of input with "ready".</summary>
/// <remarks>It exits when its input closes, also if this process is killed, and the kernel then frees the file system.</remarks>
internal sealed class MountHolder : IAsyncDisposable
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(3);

    private readonly Process _process;

    /// <param name="commandFor">The command, given the name of a folder that it must create in its working directory.</param>
    public MountHolder(Func<string, string[]> commandFor)
    {
        var folder = $"netcd-{Guid.NewGuid():N}";
        _process = Process.Start(new ProcessStartInfo("unshare", ["--mount", "--propagation=private", .. commandFor(folder)])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!; // Null only with UseShellExecute.
        Root = $"/proc/{_process.Id}/cwd/{folder}";
    }

    public int Id => _process.Id;

    /// <summary>The path of that folder. Its last part is unique, so it leads nowhere if another process gets the holder's ID.</summary>
    public string Root { get; }

    public async Task RunAsync(string line)
    {
        await _process.StandardInput.WriteLineAsync(line);
        await WaitAsync();
    }

    /// <summary>Waits for the next "ready". The first one follows the mount.</summary>
    public async Task WaitAsync()
    {
        if (await _process.StandardOutput.ReadLineAsync().WaitAsync(TimeLimit) is not "ready")
        {
            throw new InvalidOperationException($"cannot mount or change {Root}: {await _process.StandardError.ReadToEndAsync().WaitAsync(TimeLimit)}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        // This is also what the holder sees when this process is killed.
        await _process.StandardInput.BaseStream.DisposeAsync();
        await _process.WaitForExitAsync().WaitAsync(TimeLimit);
        _process.Dispose();
    }
}
