using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Live.Tests;

public sealed class PageSizeTests
{
    [Fact]
    public void Pages_stay_small_until_the_keys_of_a_failed_page_are_read()
    {
        var size = new PageSize(withValues: true);
        var left = size.Keys;
        size.Shrink();
        Assert.Equal(1, size.Keys);
        while (left > 0)
        {
            Assert.InRange(size.Keys, 1, 15);
            left -= size.Keys;
            size.Learn(new RangeResponse { Kvs = { Enumerable.Repeat(new KeyValue(), size.Keys) } });
        }

        Assert.Equal(60, size.Keys);
    }
}
