using System.Text;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Tests.Keys;

public sealed class FolderSizesTests
{
    [Fact]
    public void Smallest_folders_become_one_row()
    {
        var sizes = new FolderSizes(default, 1, rowsMax: 10);
        for (var folder = 100; folder < 200; folder++)
        {
            sizes.Add(new StoredKey(Encoding.UTF8.GetBytes($"/{folder}/key"), new byte[folder], 1, 1, 1, 0));
        }

        var rows = sizes.Finish();

        Assert.Equal(
            Enumerable.Range(190, 10).Reverse().Select(folder => $"/{folder}/"),
            rows.Select(row => Encoding.UTF8.GetString(row.Path.Span)));
        Assert.Equal((90, 90), (sizes.OtherFolders, sizes.Others.Keys));
        Assert.Equal(100, sizes.Total.Keys);
        Assert.Equal(sizes.Total.Bytes, sizes.Others.Bytes + rows.Sum(row => row.Bytes));
    }
}
