using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Load.Echo;

/// <summary>
/// Returns the messages of one client, on one thread with blocking calls. With <c>--cert</c> it uses TLS. With
/// <c>--sync-file</c> it first writes each message to that new file and syncs it. It ends when the client leaves.
/// </summary>
internal static class BareEchoServer
{
    public const int MessageBytes = 300;

    private const int PageBytes = 4096;
    private const int FileBytes = 1000 * PageBytes;

    public static void Run(LoadOptions options)
    {
        using var file = options.Has("sync-file") ? CreateFile(options.Required("sync-file")) : null;
        var handle = file?.SafeFileHandle;
        using var stream = Accept(options);
        var message = new byte[MessageBytes];
        var offset = 0;
        while (stream.ReadAtLeast(message, MessageBytes, throwOnEndOfStream: false) == MessageBytes)
        {
            if (handle is not null)
            {
                RandomAccess.Write(handle, message, offset);
                LoadSystemCalls.SyncData(handle);
                offset = (offset + MessageBytes) % (FileBytes - MessageBytes);
            }

            stream.Write(message);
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

    private static Stream Accept(LoadOptions options)
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, options.Endpoints[0].Port));
        listener.Listen();
        Console.Out.WriteLine("listening");
        LoadException.ThrowUnless(listener.Poll(TimeSpan.FromMinutes(1), SelectMode.SelectRead), "no client connected");
        var socket = listener.Accept();
        socket.NoDelay = true;
        var stream = new NetworkStream(socket, ownsSocket: true);
        if (!options.Has("cert"))
        {
            return stream;
        }

        var tls = new SslStream(stream);
        tls.AuthenticateAsServer(
            X509Certificate2.CreateFromPemFile(options.Required("cert"), options.Required("cert-key")));
        return tls;
    }
}
