using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Checking;
using Netcd.Simulation.Clients.Transport;

namespace Netcd.Simulation.Clients.Operations;

/// <summary>Saves backups while the other clients go on.</summary>
internal sealed class BackupOperations(ClientSide side)
{
    // A restore costs milliseconds.
    private int _left = 3;

    public Task SaveAsync(SimClient client)
    {
        if (_left-- > 0)
        {
            side.Start(() => SaveOneAsync(client));
        }

        return Task.CompletedTask;
    }

    private async Task SaveOneAsync(SimClient client)
    {
        var call = client.NewRootCall(new SnapshotRequest());
        call.Pace = ReadPace.Draw(side.Prng) with { Pause = side.Prng.Next(1, 300) * TimeSpan.FromMilliseconds(1) };
        call.Patience = side.Prng.Percent(20) ? call.Patience : null;
        using var file = new MemoryStream();
        new SimStreamCall(side.Network, call, message => file.Write(SnapshotResponse.Parser.ParseFrom(message.Bytes).Blob.Span)).SendOnly();
        await call.Ended;
        if (side.Succeeded(call, status => status == Grpc.GrpcErrors.HandlerFailed
            && (side.Judge.HasDiskFaults || call.Link.Run.Member.State.IsQuarantined)))
        {
            side.Judge.Count(call);
            if (new BackupCheck(side.Model, side.NewClusters).FindFault(file.ToArray(), call.LocalIndex) is { } fault)
            {
                side.Judge.Fail("backup", call, fault);
            }
        }
    }
}
