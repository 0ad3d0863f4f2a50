using Netcd.Peer.Snapshots;
using Netcd.TestKit;

namespace Netcd.Peer.Tests.Transport;

public sealed class StalledTransferMonitorTests
{
    [Fact]
    public void A_stall_detected_after_the_end_of_the_transfer_is_harmless()
    {
        var time = new ManualTime();
        var source = new CancellationTokenSource();
        using var watch = new StalledTransferMonitor(source, time);
        source.Dispose();
        time.Advance(PeerLimits.SnapshotStallTimeout);
        Assert.True(watch.HasStalled);
    }
}
