using System.Net;
using System.Net.Sockets;
using static Netcd.Load.Neighbours.Requests;

namespace Netcd.Load.Neighbours;

/// <summary>Rows with many streams or connections.</summary>
internal static class ConnectionRows
{
    public static NeighbourRow[] All =>
    [
        .. new NeighbourRow("opens {0} streams and closes the connection", 40_000, scene => OpenStreams(scene))
            .AndProxied(WatchRows.ProxiedWatchers),
        new("changes the window 200 times with {0} streams open", 40_000, scene =>
        {
            var connection = OpenStreams(scene);
            for (var change = 1; change <= 200; change++)
            {
                connection.SetWindow((1 << 20) + (change % 2));
            }

            connection.WaitUntil(() => connection.SettingsAcknowledged > 200);
        }),
        .. new NeighbourRow("pipelines {0} reads on one connection", 100_000, scene =>
            scene.Connect().CallMany("KV/Range", scene.Size, scene.Size, _ => Get(Stored))).AndProxied(),
        .. new NeighbourRow("holds {0} idle connections", 4096, HoldConnections).AndProxied(),
    ];

    private static RawConnection OpenStreams(Scene scene)
    {
        var (connection, created) = (scene.Connect(), 0);
        for (var number = 0; number < scene.Size; number++)
        {
            connection.Send(connection.Open("Watch/Watch", OnCreated), WatchRows.Create(Key(number)));
        }

        connection.WaitUntil(() => created == scene.Size);
        return connection;

        void OnCreated(RawCall call) => created += WatchRows.Parse(call).Created ? 1 : 0;
    }

    // Each one has begun HTTP/2, and has got the server's settings.
    private static void HoldConnections(Scene scene)
    {
        var sockets = new Socket[scene.Size];
        for (var number = 0; number < sockets.Length; number++)
        {
            sockets[number] = scene.Own(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
            sockets[number].Connect(IPAddress.Loopback, scene.Endpoint.Port);
            sockets[number].Send([.. RawFrames.Preface, 0, 0, 0, RawFrames.Settings, 0, 0, 0, 0, 0]);
        }

        Expect(sockets.Count(socket => socket.Receive(new byte[1]) == 1), scene.Size, "connections were greeted");
    }
}
