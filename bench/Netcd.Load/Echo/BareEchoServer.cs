using System.Buffers;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Win32.SafeHandles;
using Netcd.Native.Sockets;
using Netcd.Native.Tls;

namespace Netcd.Load.Echo;

/// <summary>
/// Answers requests as their <see cref="EchoStep"/> says, on one thread. One connection at a time is served with
/// blocking calls, and several (<c>--conns</c>) with epoll. With <c>--cert</c> it uses mutual TLS. It creates
/// <c>--sync-file</c>, and ends after a minute without a client.
/// </summary>
internal sealed class BareEchoServer(SafeFileHandle file)
{
    private const int PageBytes = 4096;
    private const int FileBytes = 1000 * PageBytes;

    // IPPROTO_TCP and TCP_CONGESTION.
    private const int TcpLevel = 6;
    private const int CongestionOption = 13;

    private readonly byte[] _answer = new byte[ScatteredRecords.AnswerBytes];
    private readonly ScatteredRecords _records = new();
    private readonly ArrayBufferWriter<byte> _log = new();

    // The connections whose requests are in _log.
    private readonly List<BareConnection> _waiting = [];
    private int _offset;

    public static void Run(LoadOptions options)
    {
        using var file = CreateFile(options.Required("sync-file"));
        using var tls = options.Has("cert") ? ContextOf(options) : null;
        var server = new BareEchoServer(file.SafeFileHandle);
        Random.Shared.NextBytes(server._answer);
        using var listener = Listen(options.Endpoints[0].Port);
        while (listener.Poll(TimeSpan.FromMinutes(1), SelectMode.SelectRead))
        {
            server.Serve(() => new BareConnection(listener.Accept(), tls), options.Positive("conns", 1));
        }
    }

    // Ends when a client leaves.
    private void Serve(Func<BareConnection> accept, int count)
    {
        var connections = new List<BareConnection>();
        try
        {
            do
            {
                connections.Add(accept());
            }
            while (TryTake(connections[^1]) && connections.Count < count);

            if (count > 1)
            {
                Poll(connections);
                return;
            }

            do
            {
                Commit();
            }
            while (TryTake(connections[0]));
        }
        finally
        {
            connections.ForEach(connection => connection.Dispose());
        }
    }

    private void Poll(List<BareConnection> connections)
    {
        using var epoll = new Epoll();
        for (var i = 0; i < connections.Count; i++)
        {
            LoadException.ThrowUnless(epoll.TryAdd((int)connections[i].Socket.Handle, i + 1), "cannot poll a socket");
        }

        while (true)
        {
            foreach (var change in epoll.Wait())
            {
                if (change.IsReadable && !TryTake(connections[(int)change.Token - 1]))
                {
                    return;
                }
            }

            Commit();
        }
    }

    private bool TryTake(BareConnection connection)
    {
        if (!connection.TryReceive())
        {
            return false;
        }

        if (connection.Step.Work == EchoWork.Sync)
        {
            _log.Write(connection.Request);
            _waiting.Add(connection);
        }
        else
        {
            Answer(connection);
        }

        return true;
    }

    private void Commit()
    {
        if (_waiting.Count == 0)
        {
            return;
        }

        _offset = _offset + _log.WrittenCount > FileBytes ? 0 : _offset;
        RandomAccess.Write(file, _log.WrittenSpan, _offset);
        LoadSystemCalls.SyncData(file);
        _offset += _log.WrittenCount;
        _log.ResetWrittenCount();
        foreach (var connection in _waiting)
        {
            Answer(connection);
        }

        _waiting.Clear();
    }

    private void Answer(BareConnection connection)
    {
        var head = connection.Request[..EchoStep.HeadBytes];
        if (connection.Step.Work == EchoWork.Gather && !connection.HasTls)
        {
            _records.Send(connection.Socket, head);
            return;
        }

        head.CopyTo(_answer);
        connection.Send(_answer.AsSpan(0, connection.Step.AnswerBytes));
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

    private static TlsContext ContextOf(LoadOptions options)
    {
        using var own = X509Certificate2.CreateFromPemFile(options.Required("cert"), options.Required("cert-key"));
        using var key = (AsymmetricAlgorithm?)own.GetRSAPrivateKey() ?? own.GetECDsaPrivateKey();
        using var handle = (key as RSAOpenSsl)?.DuplicateKeyHandle() ?? (key as ECDsaOpenSsl)?.DuplicateKeyHandle();
        return new TlsContext(new TlsContextOptions
        {
            IsServer = true,
            Chain = [own.RawData],
            Key = handle,
            CipherSuites = [TlsCipherSuite.TLS_AES_128_GCM_SHA256],
            RequiresClientCertificate = true,
        });
    }
}
