using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole;

/// <summary>Serves the console's pages, and answers their questions from one source.</summary>
public sealed class ConsoleServer : IAsyncDisposable
{
    // A key is part of the URL. Browsers send no longer ones.
    private const int RequestLineBytesMax = 256 * 1024;
    private const int ConnectionsMax = 200;

    private readonly IHost _host;
    private readonly CancellationTokenSource _stop;
    private readonly Task _background;

    private ConsoleServer(IHost host, CancellationTokenSource stop, Task background, string url) =>
        (_host, _stop, _background, Url) = (host, stop, background, url);

    /// <summary>Whether the program was built with the pages, which needs Node.js.</summary>
    public static bool HasPages => Bundle.Exists;

    /// <summary>The address to open, with the token.</summary>
    public string Url { get; }

    /// <exception cref="IOException">The address is in use.</exception>
    /// <exception cref="System.Net.Sockets.SocketException">The address cannot be used for another reason.</exception>
    public static async Task<ConsoleServer> StartAsync(ConsoleSource source, ConsoleOptions options)
    {
        var guard = new AccessGuard(options.Certificates.FirstOrDefault());
        var stop = new CancellationTokenSource();
        var dispatcher = new Dispatcher(source, guard, options.Log, stop.Token);
        ListenOptions? bound = null;

        // The host only wires Kestrel. It is never started, because it would take over the process's signals.
        var host = new HostBuilder()
            .ConfigureSlimWebHost(
                web => web.UseKestrelCore().ConfigureKestrel(kestrel => bound = Listen(kestrel, options)),
                static web => web.SuppressEnvironmentConfiguration = true)
            .UseContentRoot("/")
            .Build();
        try
        {
            await host.Services.GetRequiredService<IServer>().StartAsync(dispatcher, CancellationToken.None);
        }
        catch
        {
            host.Dispose();
            stop.Dispose();
            throw;
        }

        var background = Task.Run(() => source.RunAsync(stop.Token), CancellationToken.None);
        return new ConsoleServer(host, stop, background, guard.UrlOf(bound?.IPEndPoint ?? options.Address));
    }

    /// <summary>Cancels the running questions, and waits until they have ended.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(2));
        await _host.Services.GetRequiredService<IServer>().StopAsync(patience.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _background.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _host.Dispose();
        _stop.Dispose();
    }

    private static ListenOptions? Listen(KestrelServerOptions kestrel, ConsoleOptions options)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxRequestLineSize = RequestLineBytesMax;
        kestrel.Limits.MaxRequestBodySize = 0;
        kestrel.Limits.MaxConcurrentConnections = ConnectionsMax;
        ListenOptions? bound = null;
        kestrel.Listen(options.Address, listen =>
        {
            bound = listen;
            listen.Protocols = HttpProtocols.Http1;
            if (options.Certificates.Count > 0)
            {
                var context = SslStreamCertificateContext.Create(
                    options.Certificates[0], options.Certificates, offline: true);
                listen.UseHttps(new TlsHandshakeCallbackOptions
                {
                    OnConnection = _ => ValueTask.FromResult(
                        new SslServerAuthenticationOptions { ServerCertificateContext = context }),
                });
            }
        });
        return bound;
    }
}

/// <summary>The settings of a <see cref="ConsoleServer"/>.</summary>
/// <param name="Address">Where to listen. Port 0 takes a free one.</param>
public sealed record ConsoleOptions(IPEndPoint Address)
{
    /// <summary>The server's certificate with its key, then the rest of its chain; empty for plain HTTP.</summary>
    public X509Certificate2Collection Certificates { get; init; } = [];

    /// <summary>Receives mistakes of the program itself. Any thread may call it.</summary>
    public Action<string> Log { get; init; } = static _ => { };
}
