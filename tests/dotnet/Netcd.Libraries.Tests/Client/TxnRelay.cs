using System.Net;
using System.Net.Sockets;
using Google.Protobuf;
using Netcd.Proto.EtcdServer;

namespace Netcd.Client.Tests;

/// <summary>Forwards connections to a member, and can break one instead of forwarding a transaction, or hold answers back.</summary>
internal sealed class TxnRelay : IDisposable
{
    private const int FrameHeaderBytes = 9;
    private const int MessageHeaderBytes = 5;
    private const int PrefaceBytes = 24;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly int _memberPort;
    private Func<TxnRequest, Task<bool>>? _takes;

    public TxnRelay(string member)
    {
        _memberPort = new Uri(member).Port;
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Endpoint => _listener.LocalEndpoint.ToString()!; // Not null, because it is listening.

    /// <summary>What the member sends waits for this task.</summary>
    public Task Answers { get; set; } = Task.CompletedTask;

    /// <summary>The number of messages that clients have sent.</summary>
    public int Requests { get; private set; }

    /// <summary>Shows transactions to a function until it returns true. That one's connection is broken.</summary>
    public void TakeOne(Func<TxnRequest, Task<bool>> takes) => Volatile.Write(ref _takes, takes);

    public void Dispose() => _listener.Dispose();

    private static TxnRequest? TxnOf(byte[] header, byte[] payload)
    {
        try
        {
            return header[3] == 0 && payload.Length > MessageHeaderBytes
                && TxnRequest.Parser.ParseFrom(payload.AsSpan(MessageHeaderBytes)) is { Success.Count: > 0 } txn
                && txn.Compare is [{ Key.IsEmpty: false }]
                ? txn
                : null;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptTcpClientAsync());
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The test has ended.
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using (client)
        {
            using var member = new TcpClient { NoDelay = true };
            client.NoDelay = true;
            await member.ConnectAsync(IPAddress.Loopback, _memberPort);
            await Task.WhenAny(
                AnswerAsync(member.GetStream(), client.GetStream()),
                ForwardAsync(client.GetStream(), member.GetStream()));
        }
    }

    private async Task AnswerAsync(Stream member, Stream client)
    {
        var buffer = new byte[64 * 1024];
        while (await member.ReadAsync(buffer) is > 0 and var length)
        {
            await Answers;
            await client.WriteAsync(buffer.AsMemory(0, length));
        }
    }

    private async Task ForwardAsync(Stream client, Stream member)
    {
        var preface = new byte[PrefaceBytes];
        await client.ReadExactlyAsync(preface);
        await member.WriteAsync(preface);
        var header = new byte[FrameHeaderBytes];
        while (true)
        {
            await client.ReadExactlyAsync(header);
            var payload = new byte[(header[0] << 16) | (header[1] << 8) | header[2]];
            await client.ReadExactlyAsync(payload);
            Requests += header[3] == 0 && payload.Length > 0 ? 1 : 0;
            if (Volatile.Read(ref _takes) is { } takes && TxnOf(header, payload) is { } txn && await takes(txn))
            {
                Volatile.Write(ref _takes, null);
                return;
            }

            await member.WriteAsync((byte[])[.. header, .. payload]);
        }
    }
}
