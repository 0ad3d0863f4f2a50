using Netcd.Http2;
using static Netcd.Fuzzing.FuzzTarget;

namespace Netcd.Fuzzing.Targets;

/// <summary>Answers requests in several ways, and checks the order of calls that <see cref="IHttp2Handler"/> promises.</summary>
internal sealed class CheckingHandler : IHttp2Handler
{
    // For each open stream, whether its request is complete.
    private readonly Dictionary<int, bool> _open = [];
    private int _lastId;

    public int OpenStreams => _open.Count;

    public object? ResolvePath(ReadOnlySpan<byte> path) => null;

    public void OnRequest(Http2Stream stream, Http2Headers headers, bool endStream)
    {
        Expect(stream.Id > _lastId && stream.Id % 2 == 1 && !headers.Method.IsEmpty);
        _lastId = stream.Id;
        _open.Add(stream.Id, false);
        Advance(stream, endStream);
    }

    public int OnData(Http2Stream stream, ReadOnlySpan<byte> data, bool endStream)
    {
        Advance(stream, endStream);
        return stream.Id % 8 == 3 ? 0 : data.Length;
    }

    public void OnTrailers(Http2Stream stream, Http2Headers trailers) => Advance(stream, isComplete: true);

    public void OnClosed(Http2Stream stream, StreamEnd end, Http2ErrorCode code) => Expect(_open.Remove(stream.Id));

    public void OnSendQueueDrained()
    {
        // This handler holds no calls back.
    }

    private void Advance(Http2Stream stream, bool isComplete)
    {
        Expect(_open.TryGetValue(stream.Id, out var wasComplete) && !wasComplete);
        _open[stream.Id] = isComplete;
        if (stream.Id % 8 == 5)
        {
            stream.Connection.SendHeaders(stream, HeaderBlock.GrpcHead, endStream: true);
        }
        else if (stream.Id % 8 != 7 && isComplete)
        {
            stream.Connection.BeginReply(stream, HeaderBlock.GrpcHead, 100, HeaderBlock.GrpcOk).Clear();
            stream.Connection.EndReply();
        }
    }
}
