using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Grpc;
using Netcd.Server;
using Netcd.State.Machine.KeyValues;
using Netcd.Store.Readers;

namespace Netcd.Api.Responses;

/// <summary>A response with a header and a long body, whose records are read from the store while it is sent.</summary>
internal sealed class LongBodySource : IReplySource
{
    private readonly IMember _member;
    private readonly byte[] _head;
    private readonly LongBody _body;
    private int _headPosition;

    /// <summary>Creates a source that disposes the body.</summary>
    public LongBodySource(ApiContext api, long revision, Term term, LongBody body)
    {
        _head = new byte[api.Header.Size(revision, term)];
        var head = new ProtoWriter(_head);
        api.Header.Write(ref head, revision, term);
        (_member, _body) = (api.Member, body);
        _body.StreamSlowly();
        Length = _head.Length + body.Length;
    }

    public long Length { get; }

    public int Fill(Span<byte> destination)
    {
        var count = Math.Min(_head.Length - _headPosition, destination.Length);
        _head.AsSpan(_headPosition, count).CopyTo(destination);
        _headPosition += count;
        try
        {
            return count + _body.Fill(destination[count..]);
        }
        catch (ReaderEndedException)
        {
            throw new ReplyEndedException(ErrorTable.ListEnded);
        }
        catch (CorruptionException damage)
        {
            throw DamageStatus.Ending(_member, damage);
        }
    }

    public void Release() => _body.Release();
}
