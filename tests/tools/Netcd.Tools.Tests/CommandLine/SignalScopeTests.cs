using System.Runtime.InteropServices;

namespace Netcd.CommandLine.Tests;

public sealed class SignalScopeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_signal_cancels_the_work_unless_its_handler_runs_after_the_scope_has_ended(bool ended)
    {
        using var scope = new SignalScope(CancellationToken.None);
        var context = new PosixSignalContext(PosixSignal.SIGINT);
        if (ended)
        {
            scope.Dispose();
        }

        scope.OnSignal(context, SignalScope.Interrupt);

        Assert.Equal(!ended, scope.Token.IsCancellationRequested);
        Assert.Equal(!ended, context.Cancel);
    }
}
