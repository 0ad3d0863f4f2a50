using System.Diagnostics;
using Netcd.Load.Connections;

namespace Netcd.Load.Echo;

/// <summary>Makes the calls of one row to a <see cref="BareEchoServer"/>, and checks the answers.</summary>
internal static class EchoClient
{
    public static async Task RunAsync(LoadDialer dialer, EchoKind kind, int calls)
    {
        var streams = new List<Stream>();
        try
        {
            // The server expects a request on each connection before it accepts the next one.
            var hello = new EchoStep(EchoStep.HeadBytes, EchoStep.HeadBytes);
            while (!kind.Reconnects && streams.Count < kind.Connections)
            {
                streams.Add(await dialer.ConnectAsync());
                await ExchangeAsync(streams[^1], hello, 0, new byte[hello.RequestBytes], new byte[hello.AnswerBytes]);
            }

            await Task.WhenAll(Enumerable.Range(0, kind.Connections).Select(
                first => CallAsync(dialer, streams.ElementAtOrDefault(first), kind, first, calls)));
        }
        finally
        {
            streams.ForEach(stream => stream.Dispose());
        }
    }

    private static async Task ExchangeAsync(Stream stream, EchoStep step, int number, byte[] request, byte[] answer)
    {
        step.Write(request, number);
        await stream.WriteAsync(request.AsMemory(0, step.RequestBytes));
        await stream.ReadExactlyAsync(answer.AsMemory(0, step.AnswerBytes));
        LoadException.ThrowUnless(
            answer.AsSpan().StartsWith(request.AsSpan(0, EchoStep.HeadBytes)), "the answer belongs to another request");
    }

    // Makes the calls of one connection. Without a stream, each call opens its own.
    private static async Task CallAsync(LoadDialer dialer, Stream? stream, EchoKind kind, int first, int calls)
    {
        await Task.Yield();
        var steps = kind.Calls.SelectMany(call => call).ToList();
        var request = new byte[steps.Max(step => step.RequestBytes)];
        var answer = new byte[steps.Max(step => step.AnswerBytes)];
        var interval = kind.Rate == 0 ? TimeSpan.Zero : TimeSpan.FromSeconds(1) / kind.Rate;
        Random.Shared.NextBytes(request);
        var clock = Stopwatch.StartNew();
        for (var i = first; i < calls; i += kind.Connections)
        {
            if ((interval * i) - clock.Elapsed is { Ticks: > 0 } wait)
            {
                LoadSystemCalls.Sleep(wait);
            }

            await using var own = stream is null ? await dialer.ConnectAsync() : null;
            foreach (var step in kind.Calls[i % kind.Calls.Length])
            {
                await ExchangeAsync(stream ?? own!, step, i, request, answer); // One of them is set.
            }
        }
    }
}
