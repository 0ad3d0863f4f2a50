using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Netcd.Disk.Unsafe.Tls;

namespace Netcd.Load.Echo;

/// <summary>
/// Answers one client at a time, on one thread with blocking calls. An answer begins with its request. With
/// <c>--cert</c> it uses mutual TLS. With <c>--sync-file</c> it first writes each request to that new file and syncs
/// it. It ends after a minute without a client.
/// </summary>
internal static class BareEchoServer
{
    private const int PageBytes = 4096;
    private const int FileBytes = 1000 * PageBytes;

    // IPPROTO_TCP and TCP_CONGESTION.
    private const int TcpLevel = 6;
    private const int CongestionOption = 13;

    public static void Run(LoadOptions options)
    {
        var requestBytes = options.Positive("request-bytes", 300);
        var answerBytes = options.Positive("answer-bytes", 300);
        using var file = options.Has("sync-file") ? CreateFile(options.Required("sync-file")) : null;
        using var tls = options.Has("cert") ? ContextOf(options) : null;
        using var listener = Listen(options.Endpoints[0].Port);
        var handle = file?.SafeFileHandle;
        var message = new byte[Math.Max(answerBytes, requestBytes + BareConnection.SpareBytes)];
        Random.Shared.NextBytes(message);
        var offset = 0;
        while (listener.Poll(TimeSpan.FromMinutes(1), SelectMode.SelectRead))
        {
            using var connection = new BareConnection(listener.Accept(), tls);
            while (connection.TryReceive(message, requestBytes))
            {
                if (handle is not null)
                {
                    RandomAccess.Write(handle, message.AsSpan(0, requestBytes), offset);
                    LoadSystemCalls.SyncData(handle);
                    offset = (offset + requestBytes) % (FileBytes - requestBytes);
                }

                connection.Send(message.AsSpan(0, answerBytes));
            }
        }
    }

    // A sync is cheapest if the file's blocks have been written before, because it then changes no metadata. Larger
    // writes could make the kernel cache the file in larger units, which cost more to write back.
    private static FileStream CreateFile(string path)
    {
        var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);
        var page = new byte[PageBytes];
        while (file.Position < FileBytes)
        {
            file.Write(page);
        }

        file.Flush(flushToDisk: true);
        return file;
    }

    // Connections inherit the options. Like netcd on loopback, it uses no pacing (docs/adr/0006).
    private static Socket Listen(int port)
    {
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        listener.SetRawSocketOption(TcpLevel, CongestionOption, "reno"u8);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
        listener.Listen();
        Console.Out.WriteLine("listening");
        return listener;
    }

    private static TlsContext ContextOf(LoadOptions options) => new(new TlsContextOptions
    {
        Certificate = X509Certificate2.CreateFromPemFile(options.Required("cert"), options.Required("cert-key")),
        CipherSuites = [TlsCipherSuite.TLS_AES_128_GCM_SHA256],
        RequiresClientCertificate = true,
    });
}
