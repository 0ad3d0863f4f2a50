using System.Buffers;
using Netcd.Http2.Streams;

namespace Netcd.Http2.Tests.Streams;

public class StreamTableTests
{
    private readonly Http2Connection _connection =
        new(new Http2Settings(), new RecordingHandler(), new ArrayBufferWriter<byte>());

    [Fact]
    public void Table_agrees_with_a_dictionary()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var random = new Random(seed);
            var table = new StreamTable();
            var model = new SortedDictionary<int, Http2Stream>();
            var last = -1;
            for (var i = 0; i < 5000; i++)
            {
                if (model.Count > 0 && random.Next(100) < (i / 500 % 2 == 0 ? 30 : 65))
                {
                    var id = model.Keys.ElementAt(random.Next(model.Count));
                    table.Remove(id);
                    model.Remove(id);
                }
                else
                {
                    last += random.Next(4) == 0 ? 2 * random.Next(1, 50) : 2;
                    model.Add(last, new Http2Stream(_connection) { Id = last });
                    table.Add(model[last]);
                }

                Assert.Equal(model.Count, table.Count);
                var probe = Math.Max(1, last + 5 - random.Next(random.Next(2) == 0 ? 64 : 5000));
                Assert.Same(model.GetValueOrDefault(probe), table.Find(probe));
            }

            Assert.Equal(model.Values, Enumerable.Range(0, table.Slots).Select(table.At).OfType<Http2Stream>());
            foreach (var (id, stream) in model)
            {
                Assert.Same(stream, table.Find(id));
                table.Remove(id);
            }

            Assert.Equal(0, table.Count);
            Assert.InRange(table.Capacity, 1, 64);
        }
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(2, true)]
    [InlineData(1 << 15, false)]
    public void Many_streams_take_little_work_each_whatever_their_ids(int distance, bool isNewestFirst)
    {
        const int Streams = 40_000;
        var table = new StreamTable();
        var ids = Enumerable.Range(0, Streams).Select(i => 1 + (i * distance)).ToList();
        ids.ForEach(id => table.Add(new Http2Stream(_connection) { Id = id }));
        foreach (var id in isNewestFirst ? Enumerable.Reverse(ids) : ids)
        {
            table.Remove(id);
        }

        Assert.InRange(table.Steps, Streams, 25 * Streams);
    }
}
