using Google.Protobuf;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Simulation.Clients.Transport;

/// <summary>
/// A call, or one request on a stream, from its sending to its answer. Indexes of the log say which states of the model
/// the answer may show.
/// </summary>
internal sealed class ClientCall(int number, SimCaller caller, MemberLink link, ApiMethod method, IMessage request)
{
    /// <summary>The member took no calls when this one arrived.</summary>
    public static readonly Status NotSent = new(StatusCode.Unavailable, "connection refused");

    public static readonly Status Lost = new(StatusCode.Unavailable, "connection lost");
    public static readonly Status GaveUp = new(StatusCode.Canceled, "the client gives up");

    private const byte HeaderTag = 0x0A;

    private readonly TaskCompletionSource _ended = new();
    private int _fieldsAt;

    public int Number => number;

    public SimCaller Caller => caller;

    public MemberLink Link => link;

    public ApiMethod Method => method;

    public IMessage Request => request;

    /// <summary>The request's bytes; null for the usual ones.</summary>
    public byte[]? Payload { get; set; }

    /// <summary>When the client gives up; null for never.</summary>
    public TimeSpan? Patience { get; set; }

    /// <summary>How the client reads a long answer.</summary>
    public ReadPace Pace { get; set; } = ReadPace.Fast;

    public TimeSpan SentAt { get; init; }

    /// <summary>The last entry that any member had applied when the call was sent.</summary>
    public int SentIndex { get; init; }

    /// <summary>The highest revision that this machine had shown to anybody when the call was sent.</summary>
    public long ShownRevision { get; init; }

    /// <summary>The last entry that the called member had applied when the call arrived.</summary>
    public int LocalIndex { get; set; }

    /// <summary>The member's room below its quota when the call arrived; null if it may have waited for its token first.</summary>
    public long? FreeBytes { get; set; }

    /// <summary>For a request on a stream, the <see cref="LocalIndex"/> of that stream. Learners refuse only new streams.</summary>
    public int? StreamIndex { get; set; }

    /// <summary>Whether the answer must include everything up to <see cref="SentIndex"/>.</summary>
    public bool IsLinearizable { get; set; }

    /// <summary>The oldest state that the answer may show.</summary>
    public int FirstIndex => IsLinearizable ? Math.Max(SentIndex, LocalIndex) : LocalIndex;

    /// <summary>Whether the member knew no leader from the call's arrival until after its client had given up.</summary>
    public bool WasNeverProposed { get; set; }

    /// <summary>Null while the call is open.</summary>
    public Status? Status { get; private set; }

    public Task Ended => _ended.Task;

    public byte[] Body { get; private set; } = [];

    /// <summary>Null if the answer has none.</summary>
    public ResponseHeader? Header { get; private set; }

    /// <summary>The answer's bytes after its header.</summary>
    public ReadOnlySpan<byte> Fields => Body.AsSpan(_fieldsAt);

    public T Response<T>() => (T)Method.Parser.ParseFrom(Fields);

    public void SetBody(byte[] body)
    {
        Body = body;
        if (body is [HeaderTag, < 0x80 and var length, ..])
        {
            Header = ResponseHeader.Parser.ParseFrom(body, 2, length);
            _fieldsAt = 2 + length;
        }
    }

    /// <summary>Continues whoever waits for the call.</summary>
    public void End(Status status)
    {
        Status = status;
        _ended.SetResult();
    }

    public override string ToString() => $"#{number} {method.Name} at {link.Name}{caller} {MessageText.Of(request)}";
}
