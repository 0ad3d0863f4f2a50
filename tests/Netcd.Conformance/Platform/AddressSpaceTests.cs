using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Platform;

/// <summary>A member with limited address space (RLIMIT_AS, <c>ulimit -v</c>).</summary>
public sealed class AddressSpaceTests : IDisposable
{
    private const string NoRoom = "do not fit into the address space that the process may use (ulimit -v)";

    // Only the soft limit, because a test sets the exact one later. With many threads, that is a little higher.
    // Each processor adds threads, whose stacks count.
    private static readonly string[] OneGigabyte = ["env", "DOTNET_PROCESSOR_COUNT=2", "prlimit", "--as=1073741824:"];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    private string Data => _directory.File("data");

    [Fact]
    public async Task A_member_that_outgrows_its_address_space_exits_and_loses_no_data()
    {
        Programs.NeedNative();
        const int ValueBytes = 1 << 20;
        const int PutsBefore = 64;
        const int PutsMax = 200;
        var acknowledged = 0;
        await using (var member = LocalMember.LaunchUnder(OneGigabyte, Data))
        {
            await member.WaitReadyAsync();
            using var client = new V3Client(member.ClientUrl, timeLimit: TimeSpan.FromSeconds(20), insists: false);
            await client.PutAsync("first", "1");
            await client.DefragmentAsync();

            // Its threads and buffers must exist before the test lowers the limit, so that only the database needs
            // more. One gigabyte may be too little for these values: on a busy machine they take more pages and threads.
            await LimitAsync(member.ProcessId, $"{2L << 30}:");
            for (; acknowledged < PutsBefore; acknowledged++)
            {
                await client.PutAsync($"{acknowledged:d3}", new string('x', ValueBytes));
            }

            // Less than the 16 MiB by which the file grows, but as much as possible for everything else.
            await LimitAsync(member.ProcessId, $"{await AddressSpaceAsync(member.ProcessId) + (15L << 20)}");
            try
            {
                for (; acknowledged < PutsMax; acknowledged++)
                {
                    await client.PutAsync($"{acknowledged:d3}", new string('x', ValueBytes));
                }
            }
            catch (Exception problem) when (problem is not InvalidOperationException)
            {
                // The member has exited. Its log contains the reason.
            }

            Assert.NotInRange(acknowledged, PutsMax, int.MaxValue);
            Assert.Equal(1, await member.WaitForExitAsync());
            Assert.Matches($@"/snap/db: \d+ bytes {Regex.Escape(NoRoom)}", member.Log);
        }

        await using var restarted = await EtcdServer.StartAsync(ServerKind.Netcd, Data);
        using var reader = new V3Client(restarted.ClientUrl);
        Assert.InRange((await reader.EverythingAsync()).Count, acknowledged + 1, acknowledged + 2);
    }

    [Fact]
    public async Task A_member_does_not_start_if_its_database_exceeds_the_address_space()
    {
        Programs.NeedNative();
        await using (var member = await EtcdServer.StartAsync(ServerKind.Netcd, Data))
        {
            Assert.Equal(143, await member.StopAsync());
        }

        // Append a hole, as in a database whose last pages are free.
        await using (var database = File.OpenWrite(Path.Combine(Data, "member", "snap", "db")))
        {
            database.SetLength(5L << 30);
        }

        await using var refused = LocalMember.LaunchUnder(OneGigabyte, Data);
        Assert.Equal(1, await refused.WaitForExitAsync());
        Assert.Contains($"/db: {5L << 30} bytes {NoRoom}", refused.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_says_so_if_the_threads_for_many_processors_do_not_fit()
    {
        Programs.NeedNative();
        await using var refused = LocalMember.LaunchUnder([.. OneGigabyte, "env", "DOTNET_PROCESSOR_COUNT=256"], Data);
        Assert.Equal(1, await refused.WaitForExitAsync());
        Assert.Contains("the system provides no more memory or threads", refused.Log, StringComparison.Ordinal);
    }

    private static async Task LimitAsync(int processId, string limit) =>
        Assert.Empty((await ProcessRunner.RunAsync("prlimit", [$"--pid={processId}", $"--as={limit}"])).Success);

    private static async Task<long> AddressSpaceAsync(int processId)
    {
        const string Field = "VmSize:";
        var lines = await File.ReadAllLinesAsync($"/proc/{processId}/status");
        var size = lines.Single(line => line.StartsWith(Field, StringComparison.Ordinal));
        return 1024 * long.Parse(size[Field.Length..^" kB".Length], CultureInfo.InvariantCulture);
    }
}
