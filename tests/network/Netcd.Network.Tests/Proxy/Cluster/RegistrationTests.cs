using System.Text;
using Netcd.Proxy.Cluster;

namespace Netcd.Proxy.Tests.Cluster;

public sealed class RegistrationTests
{
    [Fact]
    public void A_registration_is_formatted_like_that_of_etcds_proxy()
    {
        var registration = new Registration("127.0.0.1:23790", ProxyName.Encode("host"));
        Assert.Equal(
            """{"Op":0,"Addr":"127.0.0.1:23790","Metadata":"{\"name\":\"host\"}"}""", registration.Encode());
        Assert.True(Registration.TryDecode(Encoding.UTF8.GetBytes(registration.Encode()), out var read));
        Assert.Equal(registration, read);
        Assert.True(ProxyName.TryDecode(read.Metadata, out var name));
        Assert.Equal("host", name);
    }

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("{\"Addr\":")]
    [InlineData("{\"Addr\":\"\\ud800\"}")]
    public void Invalid_registrations_are_rejected(string text) =>
        Assert.False(Registration.TryDecode(Encoding.UTF8.GetBytes(text), out _));

    [Theory]
    [InlineData("",            false, "")]
    [InlineData("null",        false, "")]
    [InlineData("{\"name\":\"\\ud800\"}", false, "")]
    [InlineData("{}",          true,  "")]
    [InlineData("{\"name\":1}", true,  "")]
    public void A_name_is_read_only_from_a_JSON_object(string metadata, bool isGood, string name)
    {
        Assert.Equal(isGood, ProxyName.TryDecode(metadata, out var read));
        Assert.Equal(name, read);
    }
}
