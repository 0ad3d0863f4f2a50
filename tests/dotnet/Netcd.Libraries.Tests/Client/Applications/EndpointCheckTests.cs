using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Netcd.Client.Endpoints;
using Netcd.Extensions.Configuration;

namespace Netcd.Client.Tests.Applications;

/// <summary>Endpoints get the same check, however they are given.</summary>
public sealed class EndpointCheckTests
{
    private const string Secret = "hunter2";

    [Theory]
    [InlineData("http://a:2379/path",                       "http://a:2379/path")]
    [InlineData("[::1]:2379",                               "[::1]:2379")]
    [InlineData("unix:///run/a=b,c@d.sock",                 "unix:///run/a=b,c@d.sock")]
    [InlineData("https://root:hunter2@a:2379",              "https://***@a:2379")]
    [InlineData("root:hun@ter/2@[::1]:2379",                "***@[::1]:2379")]
    [InlineData("http://root:hunter2",                      "http://root:***")]
    [InlineData("http://root:12;34@a:2379",                 "http://***")]
    [InlineData("http://a:2379;Password=hunter2",           "http://a:2379;***")]
    [InlineData("http://a:2379;Password=hun@ter2",          "http://***")]
    [InlineData("http://a:2379 Password=hunter2",           "http://a:***")]
    [InlineData("http://a:2379/?password=hunter2",          "http://a:2379/?***")]
    [InlineData("Password=hunter2://x",                     "Password=***")]
    [InlineData("unix:///run/etcd.sock;Password=hunter2",   "unix:///run/etcd.sock;***")]
    public void A_message_has_stars_for_what_may_be_a_secret(string endpoint, string shown) =>
        Assert.Equal(shown, ShownEndpoint.Of(endpoint));

    [Theory]
    [InlineData("http://root:hunter2@{0}")]
    [InlineData("root:hunter2@{0}")]
    [InlineData("ftp://root:hunter2@{0}")]
    [InlineData("http://root:hunter2@127.0.0.1")]
    [InlineData("http://root:x@hunter2:1/x@{0}")]
    [InlineData("http://{0};Username=root;Password=hunter2")]
    [InlineData("http://{0}/;Password=hunter2")]
    [InlineData("unix:///none;Password=hunter2")]
    public async Task No_way_to_give_an_endpoint_shows_its_password(string form)
    {
        using var member = new FakeMember(FakeConduct.Closes);
        var (endpoint, log) = (string.Format(form, member.Endpoint), new Lines());
        var options = new EtcdClientOptions
        {
            Endpoints = [endpoint], CommandTimeout = TimeSpan.FromMilliseconds(200), AttemptFailed = log.Add,
        };
        var valid = options with { Endpoints = [member.Endpoint] };
        Func<Task>[] ways =
        [
            () => UseAsync(options, log, client => client),
            () => UseAsync(options with { Endpoints = [endpoint, member.Endpoint] }, log, client => client),
            () => UseAsync(EtcdClientOptions.Parse($"{endpoint};CommandTimeout=0.2;DialTimeout=0.2"), log, client => client),
            () => UseAsync(valid, log, client => client.ForEndpoint(endpoint)),
            () => UseAsync(valid, log, client =>
            {
                client.SetEndpoints([endpoint]);
                return client;
            }),
            () => Task.Run(() => new ConfigurationBuilder().Add(new EtcdConfigurationSource
            {
                Client = options, Prefix = "", LoadTimeout = TimeSpan.FromMilliseconds(200), OnError = log.Add,
            }).Build()),
        ];
        Array.ForEach(await Task.WhenAll(ways.Select(Assert.ThrowsAnyAsync<Exception>)), log.Add);
        log.Add(options);
        Assert.Contains(log.All, line => line.Contains("***"));
        Assert.DoesNotContain(log.All, line => line.Contains(Secret));
    }

    [Fact]
    public async Task What_the_client_ignores_is_logged_once()
    {
        var log = new Lines();
        await using var services = Services(
            new() { Endpoints = ["https://a:1", "b:1", "http://c:1", "d", ""], Tls = new() { ServerName = "etcd" } }, log);
        var client = services.GetRequiredService<EtcdClient>();
        string[] warnings =
        [
            "the TLS settings have no effect on \"http://c:1\", so its connection is not encrypted: use https://",
            "the endpoint \"d\" is left out: it must look like http://HOST:PORT",
        ];
        Assert.Equal(warnings, client.Warnings);
        client.SetEndpoints(["http://c:1", "https://u:p@e:1"]);
        Assert.Equal(
            [.. warnings, "the endpoint \"https://***@e:1\" has more than an address, but a user or a setting has no effect there"],
            log.All);
    }

    [Fact]
    public async Task A_connection_string_and_a_configuration_source_get_the_warning_about_TLS()
    {
        await using var cluster = await Testing.EtcdTestCluster.StartAsync();
        var (options, log) = (EtcdClientOptions.Parse($"{cluster.Endpoints[0]};ServerName=etcd"), new Lines());
        await using var client = new EtcdClient(options);
        using var configuration = (ConfigurationRoot)new ConfigurationBuilder().Add(new EtcdConfigurationSource
        {
            Client = options, Prefix = "", ReloadOnChange = false,
            OnError = problem => log.Add(problem.Message),
        }).Build();
        Assert.Contains("not encrypted", Assert.Single(client.Warnings));
        Assert.Equal(client.Warnings, log.All);
    }

    private static ServiceProvider Services(EtcdClientOptions options, Lines log) =>
        new ServiceCollection().AddSingleton<ILoggerFactory>(log).AddEtcdClient(_ => options).BuildServiceProvider();

    private static async Task UseAsync(EtcdClientOptions options, Lines log, Func<EtcdClient, EtcdClient> view)
    {
        await using var services = Services(options, log);
        await view(services.GetRequiredService<EtcdClient>()).Kv.GetAsync("k");
    }

    private sealed class Lines : ILoggerFactory, ILogger
    {
        public ConcurrentQueue<string> All { get; } = new();

        public void Add(object line) => All.Enqueue($"{line}");

        public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
            Add(formatter(state, exception));

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<T>(T state)
            where T : notnull => null;

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
