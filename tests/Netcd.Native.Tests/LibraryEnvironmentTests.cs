using System.Diagnostics;
using Netcd.Native.Processes;

namespace Netcd.Native.Tests;

public sealed class LibraryEnvironmentTests
{
    [Fact]
    public async Task Variable_is_hidden_from_the_runtime_and_from_child_processes()
    {
        const string Name = "NETCD_LIBRARY_ENVIRONMENT_TEST";
        LibraryEnvironment.Set(Name, "x");
        Assert.Null(Environment.GetEnvironmentVariable(Name));
        var start = new ProcessStartInfo("env") { RedirectStandardOutput = true, UseShellExecute = false };
        using var child = Process.Start(start)!;
        Assert.DoesNotContain(Name, await child.StandardOutput.ReadToEndAsync(), StringComparison.Ordinal);
        await child.WaitForExitAsync();
    }
}
