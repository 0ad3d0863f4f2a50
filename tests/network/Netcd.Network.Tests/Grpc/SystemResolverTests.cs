using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Netcd.Grpc.Dialing;
using Netcd.Native.Sockets;
using Netcd.Network.Tests;

namespace Netcd.Grpc.Tests;

[Collection(AloneCollection.Name)]
public sealed class SystemResolverTests
{
    // Otherwise a peer certificate for this machine's name would be valid from each of its interfaces.
    [Fact]
    public async Task The_name_of_this_machine_has_only_the_addresses_that_the_system_gives_it()
    {
        Assert.Contains(IPAddress.Loopback, NameCalls.AddressesOf("localhost"));
        Assert.Equal([IPAddress.Parse("fe80::1%1")], NameCalls.AddressesOf("fe80::1%1"));
        using var getent = Process.Start(
            new ProcessStartInfo("getent", ["--no-addrconfig", "ahosts", Dns.GetHostName()]) { RedirectStandardOutput = true })!;
        var lines = (await getent.StandardOutput.ReadToEndAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var found = SystemResolver.AddressesAsync(Dns.GetHostName(), CancellationToken.None);

        if (lines is [])
        {
            await Assert.ThrowsAsync<SocketException>(() => found);
        }
        else
        {
            Assert.Equal(lines.Select(line => IPAddress.Parse(line.Split(' ')[0])).ToHashSet(), (await found).ToHashSet());
        }
    }
}
