using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Platform;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Durability;

/// <summary><c>kill -9</c> cannot reveal a missing sync, because the kernel keeps what was written. A trace can.</summary>
[Trait(TestGroup.Name, TestGroup.Smoke)]
public sealed class SyncOrderTests
{
    [Fact]
    public async Task Each_write_is_in_the_log_and_synced_before_its_answer_is_sent()
    {
        using var directory = new TemporaryDirectory();
        var trace = directory.File("trace");
        var keys = Enumerable.Range(100, 60).Select(number => $"traced-{number}").ToList();
        string[] strace = ["strace", "-D", "-f", "-qq", "-y", "-s8192", "-o", trace, "-e", "trace=pwrite64,fdatasync,sendto,sendmsg"];
        await using (var member = LocalMember.LaunchUnder(strace, directory.File("data")))
        {
            await member.WaitReadyAsync();
            using var client = new V3Client(member.ClientUrl);
            foreach (var together in keys[..20].Chunk(1).Concat(keys[20..].Chunk(10)))
            {
                await Task.WhenAll(together.Select(key => client.TxnAsync(PutAndGet(key))));
            }

            await member.StopAsync();
        }

        var calls = (await File.ReadAllLinesAsync(trace)).ToList();
        Assert.All(keys, key =>
        {
            var write = Find(0, " pwrite64(", ".wal>", key);
            var sync = Find(EndOf(write), " fdatasync(", ".wal>");
            Assert.EndsWith("= 0", calls[EndOf(sync)], StringComparison.Ordinal);
            Assert.True(EndOf(sync) < Find(0, " send", key), "the answer left before the sync had ended");
        });

        int Find(int from, params string[] parts)
        {
            var line = calls.FindIndex(from, call => parts.All(part => call.Contains(part, StringComparison.Ordinal)));
            Assert.True(line >= 0, $"no system call with {string.Join(", ", parts)}");
            return line;
        }

        // If other threads come in between, a call ends in the next line of its own thread.
        int EndOf(int line) => calls[line].EndsWith("<unfinished ...>", StringComparison.Ordinal)
            ? calls.FindIndex(line + 1, call => call.Split(' ')[0] == calls[line].Split(' ')[0])
            : line;
    }

    // The answer contains the key, so the trace shows which write it belongs to.
    private static TxnRequest PutAndGet(string key) => new()
    {
        Success =
        {
            new RequestOp { RequestPut = new PutRequest { Key = V3Client.Bytes(key) } },
            new RequestOp { RequestRange = new RangeRequest { Key = V3Client.Bytes(key) } },
        },
    };
}
