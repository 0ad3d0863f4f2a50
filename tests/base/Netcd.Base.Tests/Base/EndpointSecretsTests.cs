namespace Netcd.Base.Tests;

public sealed class EndpointSecretsTests
{
    [Theory]
    [InlineData("http://root:pw@a:2379",        "http://a:2379")]
    [InlineData("root:p@w%zz:,=@[::1]:2379",    "[::1]:2379")]
    [InlineData(" https://root:pw@a:2379/ ",    " https://a:2379/ ")]
    [InlineData("http://root:p/w@a:2379",       "http://***@a:2379")]
    [InlineData("http://root:p#w@a:2379",       "http://***")]
    [InlineData("http://a:2379;Password=p@w",   "http://***")]
    [InlineData("http://a:2379/?password=pw",   "http://a:2379/?***")]
    [InlineData("http://root:p]w",              "http://root:***")]
    [InlineData("unix://root:pw@/run/a.sock",   "unix://***@/run/a.sock")]
    [InlineData("unix:///run/a:b@c.sock",       "unix:///run/a:b@c.sock")]
    [InlineData("http://[fe80::1%25lo]:2379",   "http://[fe80::1%25lo]:2379")]
    public void A_user_is_removed_only_if_the_address_is_certain(string endpoint, string expected) =>
        Assert.Equal(expected, EndpointSecrets.Remove(endpoint));

    [Theory]
    [InlineData("a:1,b:2,,c",                      "a:1|b:2||c")]
    [InlineData("a:1,http://u:p,q,r@b:2,c:3",      "a:1|http://u:p,q,r@b:2|c:3")]
    [InlineData("http://u:12,34@b:2",              "http://u:12,34@b:2")]
    [InlineData("a:1,u:p@b:2,u:p@c:3",             "a:1|u:p@b:2|u:p@c:3")]
    [InlineData("10.0.0.1:1,u@b:2",                "10.0.0.1:1|u@b:2")]
    [InlineData("unix:///a:b,u@b:2,unix:c@d.sock", "unix:///a:b|u@b:2|unix:c@d.sock")]
    public void A_comma_in_a_password_does_not_end_an_endpoint(string list, string expected) =>
        Assert.Equal(expected, string.Join('|', EndpointSecrets.Split(list)));

    [Theory]
    [InlineData("")]
    [InlineData("https://")]
    public void No_three_signs_in_a_password_show_a_part_of_it(string scheme)
    {
        const string Signs = "/@#?,:%;=[] ";
        var lists =
            from first in Signs
            from second in Signs
            from third in Signs
            select $"a:1,{scheme}root:Z{first}Z{second}Z{third}Z@b:2,c:3";
        Assert.All(lists, static list =>
        {
            var endpoints = EndpointSecrets.Split(list);
            Assert.Equal(3, endpoints.Count);
            Assert.DoesNotContain('Z', EndpointSecrets.Hide(endpoints[1]) + EndpointSecrets.Remove(endpoints[1]));
        });
    }
}
