using System.Net;
using Netcd.Daemon.Serving;
using Netcd.TestKit;

namespace Netcd.Daemon.Tests.Serving;

public sealed class AddressNamesTests : IDisposable
{
    private readonly string _hosts = Path.GetTempFileName();

    [Fact]
    public async Task The_names_of_an_address_come_from_all_its_lines()
    {
        await File.WriteAllTextAsync(
            _hosts,
            "127.0.0.1 localhost # 10.1.2.3 no\n10.1.2.3\tetcd-0.etcd etcd-0\n\n::1 localhost\n10.1.2.3 etcd-0.headless\n");
        Assert.Equal(["etcd-0.etcd", "etcd-0", "etcd-0.headless"], await NamesOfAsync("10.1.2.3"));
        Assert.Equal(["localhost"], await NamesOfAsync("0:0:0:0:0:0:0:1"));
        Assert.Empty(await NamesOfAsync("10.1.2.4"));
    }

    [Theory]
    [InlineData("a b", "a",  "a b")]
    [InlineData("",    "a",  "a")]
    [InlineData(null,  "a",  "a")] // The first name server is down.
    [InlineData("",    "",   "")]
    public async Task The_system_is_asked_if_the_name_servers_have_no_name_or_are_silent(string? inDns, string ofSystem, string names)
    {
        static Task<IReadOnlyList<string>> Answer(string? text) => text is null
            ? new TaskCompletionSource<IReadOnlyList<string>>().Task
            : Task.FromResult<IReadOnlyList<string>>(text.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal(names, string.Join(' ', await AddressNames.FirstAsync(Answer(inDns), () => Answer(ofSystem)).WaitAsync(TestTimeout.Token())));
    }

    public void Dispose() => File.Delete(_hosts);

    private Task<IReadOnlyList<string>> NamesOfAsync(string address) =>
        AddressNames.InFileAsync(_hosts, IPAddress.Parse(address), CancellationToken.None);
}
