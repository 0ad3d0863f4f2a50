using System.Net;
using System.Net.Sockets;
using Netcd.TestKit;
using Netcd.Tls.Tests.Support;
using Netcd.Tls.Trust;

namespace Netcd.Tls.Tests.Trust;

public sealed class ClientSanTests
{
    private readonly ManualTime _time = new();
    private readonly List<string> _asked = [];

    [Theory]
    [InlineData("URI:a:b",                  null)]
    [InlineData("IP:10.0.0.1 IP:127.0.0.1", null)]
    [InlineData("IP:10.0.0.1 DNS:here",     null)]
    [InlineData("DNS:*.first",              null)]
    [InlineData("DNS:*.second",             null)]
    [InlineData("DNS:*.third",              "tls: \"127.0.0.1\" does not match any of DNSNames [\"*.third\"]")]
    [InlineData("DNS:unknown DNS:127.1",    "tls: \"127.0.0.1\" does not match any of DNSNames [\"unknown\" \"127.1\"]")]
    [InlineData("IP:10.0.0.1 IP:10.0.0.2",  "x509: certificate is valid for 10.0.0.1, 10.0.0.2, not 127.0.0.1")]
    [InlineData("DNS:0.0.0.0 DNS: DNS:a%b DNS:unknown DNS:here", null)]
    public async Task A_certificate_must_be_for_the_clients_address_if_it_has_names(string names, string? refusal) =>
        Assert.Equal(refusal, await RefuseAsync(names));

    [Fact]
    public async Task The_names_of_the_address_are_compared_before_any_name_is_looked_up()
    {
        Assert.Null(await RefuseAsync("DNS:silent DNS:b.c.second"));
        Assert.Empty(_asked);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_look_up_without_an_answer_does_not_hold_up_the_next(bool isAddressSilent)
    {
        var check = RefuseAsync("DNS:silent DNS:silent DNS:here DNS:never", isAddressSilent);

        await Eventually.TrueAsync(() =>
        {
            _time.Advance(ClientSan.NameWait);
            return check.IsCompleted;
        });

        Assert.Null(await check);
        Assert.Equal(["silent", "silent", "here"], _asked);
    }

    private Task<string?> RefuseAsync(string names, bool isAddressSilent = false) =>
        new ClientSan(
            (_, _) => isAddressSilent
                ? new TaskCompletionSource<IReadOnlyList<string>>().Task
                : Task.FromResult<IReadOnlyList<string>>(["a.first", "b.c.second"]),
            AddressesOf,
            _time).RefuseAsync(
            new Party("peer", null, X509Parts.San(names.Split(' '))).Certificate,
            new IPEndPoint(IPAddress.Loopback.MapToIPv6(), 40_000),
            TestTimeout.Token());

    private Task<IPAddress[]> AddressesOf(string name, CancellationToken cancellation)
    {
        _asked.Add(name);
        return name switch
        {
            "here" or "127.1" => Task.FromResult<IPAddress[]>([IPAddress.IPv6Loopback, IPAddress.Loopback]),
            "silent" => new TaskCompletionSource<IPAddress[]>().Task,
            "0.0.0.0" => throw new ArgumentException("unspecified address", nameof(name)),
            _ => Task.FromException<IPAddress[]>(new SocketException((int)SocketError.HostNotFound)),
        };
    }
}
