using Netcd.Base;
using Netcd.Store.Checksums;

namespace Netcd.Store.Tests.Checksums;

public sealed class HistoryChecksumsTests
{
    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    [InlineData(3, 60)]
    public void A_cursor_gives_every_later_record_across_full_runs_gaps_and_drops(ulong seed, int gapPercent)
    {
        var (prng, history) = (new Prng(seed), new HistoryChecksums());
        List<(Revision Revision, uint Checksum)> model = [];
        var revision = new Revision(1, 0);
        for (var i = 0; i < 20_000; i++)
        {
            var step = prng.Percent(gapPercent) ? 2 : 1;
            revision = prng.Percent(70) ? new Revision(revision.Main + step, step - 1) : new Revision(revision.Main, revision.Sub + step);
            model.Add((revision, (uint)prng.Next(int.MaxValue)));
            history.Add(revision, model[^1].Checksum);
        }

        for (var oldest = 0; oldest < model.Count; oldest += 1 + prng.Next(3000))
        {
            history.DropBelow(model[oldest].Revision.Main);
            var cursor = history.Seek(model[oldest].Revision);
            foreach (var (expected, checksum) in model.Skip(oldest))
            {
                Assert.True(cursor.IsOnRecord && cursor.Revision == expected && cursor.Matches(checksum) && !cursor.Matches(checksum ^ 2));
                cursor.MoveNext();
            }

            Assert.False(cursor.IsOnRecord);
        }
    }
}
