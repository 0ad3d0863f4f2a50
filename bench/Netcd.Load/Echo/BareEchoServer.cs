using System.Net.Sockets;
using Netcd.Load.Connections;
using Netcd.Native.Sockets;

namespace Netcd.Load.Echo;

/// <summary>
/// Answers requests as their <see cref="EchoStep"/> says, on one thread. One connection at a time is served with
/// blocking calls, and several (<c>--conns</c>) with epoll. With <c>--cert</c> it uses mutual TLS. It creates
/// <c>--sync-file</c>, and ends after a minute without a client.
/// </summary>
internal sealed class BareEchoServer(BareLog log)
{
    private readonly byte[] _answer = new byte[ScatteredRecords.AnswerBytes];
    private readonly ScatteredRecords _records = new();

    // The connections whose requests are not synced yet.
    private readonly List<BareConnection> _waiting = [];

    public static void Run(LoadOptions options)
    {
        using var log = new BareLog(options.Required("sync-file"));
        using var tls = options.Has("cert") ? LoadTls.Context(options, isServer: true) : null;
        var server = new BareEchoServer(log);
        Random.Shared.NextBytes(server._answer);
        using var listener = BareListener.Open(options.Endpoints[0].Port);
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
            log.Append(connection.Request);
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
        log.Sync();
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
}
