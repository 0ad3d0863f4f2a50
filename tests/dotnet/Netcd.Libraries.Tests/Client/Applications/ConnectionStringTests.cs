namespace Netcd.Client.Tests.Applications;

public sealed class ConnectionStringTests
{
    [Theory]
    [InlineData("http://a:1,http://b:2")]
    [InlineData("Endpoints=http://a:1,http://b:2")]
    [InlineData(" endpoints = http://a:1 , http://b:2, ;")]
    [InlineData("\uFEFFENDPOINT=\"http://a:1,http://b:2\"\r\n")]
    [InlineData("http://a:1, http://b:2;Fails Fast=False;InsecureSkipVerify=false;Token=")]
    [InlineData("CommandTimeout=0;\r\nEndpoints=http://a:1,\r\n  http://b:2;\r\n")]
    public void Endpoints_are_read_as_people_write_them(string text)
    {
        using var client = new EtcdClient(text);
        Assert.Equal(["http://a:1", "http://b:2"], client.Endpoints);
        Assert.Equal(new EtcdClientOptions { Endpoints = client.Options.Endpoints }, client.Options);
    }

    [Fact]
    public void Every_key_sets_its_option()
    {
        var options = EtcdClientOptions.Parse(
            @"a:1;User ID=ü;Password=' x;""=y ';CaFile=C:\pki\ca.crt;CertificateFile=c;KeyFile=k;ServerName=s;InsecureSkipVerify=TRUE;"
            + "CommandTimeout=1.5;ConnectTimeout=0;DialTimeout=500ms;KeepAliveTime=00:01:30;KeepAliveTimeout=1m5s;"
            + "EndpointSyncInterval=1h;FailsFast=true;SendBytesMax=7;ReceiveBytesMax=8");
        Assert.Equal(
            new EtcdClientOptions
            {
                Endpoints = options.Endpoints, Username = "ü", Password = " x;\"=y ",
                Tls = new() { CaFile = @"C:\pki\ca.crt", CertificateFile = "c", KeyFile = "k", ServerName = "s", InsecureSkipVerify = true },
                CommandTimeout = TimeSpan.FromSeconds(1.5), ConnectTimeout = null, DialTimeout = TimeSpan.FromSeconds(0.5),
                KeepAliveTime = TimeSpan.FromSeconds(90), KeepAliveTimeout = TimeSpan.FromSeconds(65),
                EndpointSyncInterval = TimeSpan.FromHours(1), FailsFast = true, SendBytesMax = 7, ReceiveBytesMax = 8,
            },
            options);
        Assert.Equal("t=", EtcdClientOptions.Parse("a:1;Token=t=").Token);
    }

    [Theory]
    [InlineData("",                                        "it has no endpoint")]
    [InlineData("Username=u;Password=secret",              "it has no endpoint")]
    [InlineData("a:1;Timeout=5",                           "\"timeout\" is unknown")]
    [InlineData("a:1;Username=u;Password=x;secret=y",      "a key after the secret is unknown")]
    [InlineData("a:1;Username=u;Password=x;secret",        "quotes around a value")]
    [InlineData("a:1;Username=u;Password='secret",         "quotes around a value")]
    [InlineData("a:1;Password=secret",                     "both Username and Password")]
    [InlineData("a:1,password=secret",                     "endpoint 2 must look like")]
    [InlineData("http://u:secret@a:1,b:2",                 "endpoint 1 must look like")]
    [InlineData("a:1,http://b",                            "endpoint 2 must look like")]
    [InlineData("http://a:1/ http://b:2",                  "endpoint 1 must look like")]
    [InlineData("a:1;CommandTimeout=-1",                   "commandtimeout must be a time")]
    [InlineData("a:1;CommandTimeout=1,5",                  "commandtimeout must be a time")]
    [InlineData("a:1;CommandTimeout=5 Password=secret",    "commandtimeout must be a time")]
    [InlineData("a:1;CaFile= ;Username=u;Password=secret", "cafile= has no value")]
    [InlineData("a:1;CertificateFile=;KeyFile=",           "certificatefile= has no value")]
    [InlineData("a:1;FailsFast=maybe",                     "failsfast must be true or false")]
    [InlineData("a:1;SendBytesMax=4294967296",             "sendbytesmax must be a number")]
    public void A_mistake_is_named_without_the_secret(string text, string reason)
    {
        var problem = Assert.ThrowsAny<FormatException>(() => EtcdClientOptions.Parse(text));
        Assert.Contains(reason, problem.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", problem.ToString().Replace("the secret", "").Split("\n   at")[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("unix:///run/a=b,c;d")]
    [InlineData("http://a:1/path=x")]
    [InlineData("http://u:p@a:1")]
    public void One_endpoint_stays_what_it_was(string endpoint)
    {
        using var client = new EtcdClient(endpoint);
        Assert.Equal([endpoint], client.Endpoints);
    }

    [Theory]
    [InlineData("unix:///run/etcd.sock")]
    [InlineData("unix01:2379")]
    public void The_password_is_no_part_of_an_endpoint(string endpoint)
    {
        using var client = new EtcdClient($"{endpoint}; username=u; password=secret");
        Assert.Equal((endpoint, "secret"), (Assert.Single(client.Endpoints), client.Options.Password));
    }

    [Theory]
    [InlineData("unix:///s,user=a,password=hunter2")]
    [InlineData("unix:///s;Uid=a;Pwd=hunter2")]
    [InlineData("unix:///s Password=hunter2")]
    public void A_misspelled_password_after_a_socket_is_refused(string text) =>
        Assert.DoesNotContain("hunter2", Assert.ThrowsAny<FormatException>(() => new EtcdClient(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_text_of_options_hides_the_password_and_the_token()
    {
        var text = $"{new EtcdClientOptions { Endpoints = ["a:1"], Username = "root", Password = "secret", Token = "secret" }}";
        Assert.Contains("Username = root, Password = ***, Token = ***, ", text, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", text, StringComparison.Ordinal);
    }
}
