using System.Net;
using Microsoft.AspNetCore.Http;
using Netcd.Tls.Serving;
using Netcd.Tls.Trust;

namespace Netcd.Grpc.Server.Tests.Support;

/// <summary>A host with <see cref="TestMethods"/> on a free loopback port. It stops at the end of its test.</summary>
public sealed class TestServer : IAsyncDisposable
{
    private TestServer(GrpcHost host, TestMethods methods, TestLog log)
    {
        Host = host;
        Methods = methods;
        Log = log;
    }

    public GrpcHost Host { get; }

    public TestMethods Methods { get; }

    public TestLog Log { get; }

    public int Port => ((IPEndPoint)Host.EndPoints[0]).Port;

    public Uri Address => new($"http://127.0.0.1:{Port}");

    public Uri SecureAddress => new($"https://localhost:{Port}");

    public static async Task<TestServer> StartAsync(
        GrpcLimits? limits = null,
        TlsServerOptions? tls = null,
        bool allowsPlaintext = false,
        bool servesWeb = true,
        TimeProvider? time = null,
        RequestDelegate? web = null,
        ConnectionSlots? slots = null,
        MethodTable? table = null,
        ClientSan? san = null)
    {
        var methods = new TestMethods();
        var log = new TestLog();
        var host = new GrpcHost(new GrpcHostOptions
        {
            Listeners =
            [
                new ListenerOptions
                {
                    EndPoint = new IPEndPoint(IPAddress.Loopback, 0),
                    Tls = tls is null ? null : new TlsServer(tls, TimeProvider.System, log),
                    ClientSan = san,
                    AllowsPlaintext = allowsPlaintext,
                    ServesWeb = servesWeb,
                    Slots = slots,
                },
            ],
            Methods = table ?? methods.Table,
            Web = web ?? WebAsync,
            Time = time ?? TimeProvider.System,
            Limits = limits ?? new GrpcLimits(),
            Logger = log,
        });
        await host.StartAsync();
        return new TestServer(host, methods, log);
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        Methods.Dispose();
    }

    private static async Task WebAsync(HttpContext context)
    {
        switch (context.Request.Path.Value)
        {
            case "/health":
                context.Response.ContentType = "text/plain; charset=utf-8";
                await context.Response.WriteAsync("""{"health":"true","reason":""}""");
                break;
            case "/echo":
                // Read the whole body first, because .NET's client does not read while it sends.
                using (var body = new MemoryStream())
                {
                    await context.Request.Body.CopyToAsync(body);
                    await context.Response.Body.WriteAsync(body.ToArray());
                }

                break;
            case "/query":
                context.Response.Headers["x-query"] = context.Request.QueryString.Value;
                await context.Response.WriteAsync(
                    $"{context.Request.Method} {context.Request.Scheme} {context.Request.Headers["x-test"]}");
                break;
            case "/large":
                var chunk = new byte[100_000];
                for (var i = 0; i < 50; i++)
                {
                    await context.Response.Body.WriteAsync(chunk, context.RequestAborted);
                }

                break;
            case "/throw":
                throw new InvalidOperationException("handler");
            default:
                context.Response.StatusCode = 404;
                await context.Response.WriteAsync("404 page not found\n");
                break;
        }
    }
}
