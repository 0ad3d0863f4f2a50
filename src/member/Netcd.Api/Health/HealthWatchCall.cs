using Netcd.Api.Calls;
using Netcd.Api.Wire;
using Netcd.Grpc;

namespace Netcd.Api.Health;

/// <summary>Sends the status of the server, and again after each change, until the client ends the call.</summary>
internal sealed class HealthWatchCall(HealthWatchMethod method, StreamOut output, in CallHead head)
    : ApiStreamCall(method, output, new MessageShape("HealthCheckRequest"), head)
{
    private readonly Lock _gate = new();

    // Guarded by _gate: the last status sent to the client, and the next one to send.
    private bool? _told;
    private bool? _next;

    public override void OnWritable() => TellNext();

    /// <summary>Sets the status of the server. Any thread may call it.</summary>
    public void Tell(bool isServing)
    {
        lock (_gate)
        {
            _next = isServing;
        }

        TellNext();
    }

    protected override WireVerdict Check(ReadOnlySpan<byte> message) => HealthRequest.Check(message);

    protected override void Receive(ReadOnlySpan<byte> message)
    {
        if (HealthRequest.TryParse(message, out var service, out _) && service.Length == 0)
        {
            Api.Health.Add(this);
        }
        else
        {
            TryWrite(HealthStatus.ServiceUnknown, body: null);
        }
    }

    protected override void Close() => Api.Health.Remove(this);

    // If several changes happen while the client cannot receive, only the last state is sent, and only if it differs
    // from the last one that the client received.
    private void TellNext()
    {
        lock (_gate)
        {
            if (_next is { } next && (next == _told || TryWrite(HealthStatus.Of(next), body: null)))
            {
                _told = next;
                _next = null;
            }
        }
    }
}
