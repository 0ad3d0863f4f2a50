using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Platform;

/// <summary>New commands must not slow down the start of all others: see docs/adr/0010.</summary>
public sealed class ToolStartTests
{
    [Fact]
    public async Task Etcdctl_has_no_type_data_to_unpack_at_its_start()
    {
        var sections = (await ProcessRunner.RunAsync("readelf", ["--section-headers", "--wide", Programs.NetcdCtl])).Success;
        Assert.Contains(".text", sections, StringComparison.Ordinal);
        Assert.DoesNotContain("hydrated", sections, StringComparison.Ordinal);
    }
}
