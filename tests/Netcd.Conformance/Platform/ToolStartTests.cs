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

    [Fact]
    public async Task Etcd_and_etcdctl_need_not_search_for_the_C_library()
    {
        foreach (var program in new[] { Programs.Netcd, Programs.NetcdCtl })
        {
            // Only our own code calls statx, so it is in this table only if our calls are linked.
            var symbols = (await ProcessRunner.RunAsync("readelf", ["--dyn-syms", "--wide", program])).Success;
            Assert.True(!Programs.NetcdIsNative || symbols.Contains(" statx@GLIBC_", StringComparison.Ordinal), program);
        }
    }
}
