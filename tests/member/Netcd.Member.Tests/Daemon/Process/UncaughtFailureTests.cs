using System.Runtime.CompilerServices;
using System.Text;
using Netcd.Daemon.Logging;
using Netcd.Daemon.Process;

namespace Netcd.Daemon.Tests.Process;

public sealed class UncaughtFailureTests
{
    [Fact]
    public void An_unhandled_exception_is_logged_and_stops_the_process()
    {
        using var provider = new ZapLoggerProvider(new LogOutput([Stream.Null]), console: false, TimeProvider.System);
        Exception? stopped = null;
        using var failures = new UncaughtFailures(provider, failure => stopped = failure);
        var fault = new InvalidOperationException();
        failures.OnUnhandled(this, new UnhandledExceptionEventArgs(fault, isTerminating: true));
        Assert.Same(fault, stopped);
    }

    [Fact]
    public async Task The_exception_of_a_task_that_nobody_awaits_is_logged()
    {
        var stream = new MemoryStream();
        using var provider = new ZapLoggerProvider(new LogOutput([stream]), console: false, TimeProvider.System);
        using var failures = new UncaughtFailures(provider, _ => { });
        var limit = DateTime.UtcNow + TimeSpan.FromMinutes(1);
        while (!Text().Contains("nobody awaits this", StringComparison.Ordinal))
        {
            Assert.True(DateTime.UtcNow < limit, Text());
            Fail();
            GC.Collect();
            GC.WaitForPendingFinalizers();
            await Task.Yield();
        }

        string Text() => Encoding.UTF8.GetString(stream.ToArray());
    }

    // Not inlined, so that nothing refers to the task after the return.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Fail() => _ = Task.FromException(new InvalidOperationException("nobody awaits this"));
}
