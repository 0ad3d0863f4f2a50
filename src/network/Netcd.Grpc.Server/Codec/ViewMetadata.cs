using System.Text;
using Netcd.Base;
using Netcd.Grpc.Wire;
using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>
/// Reads metadata directly from a header block while it is valid. Fields that only the transport needs are omitted.
/// </summary>
internal sealed class ViewMetadata : IMetadata
{
    private Http2Headers? _headers;

    public ViewMetadata Over(Http2Headers headers)
    {
        _headers = headers;
        return this;
    }

    public void CopyTo(MetadataCopy copy)
    {
        Invariant.Check(_headers is not null);
        copy.Clear();
        copy.Add(":authority"u8, _headers.Authority);
        for (var i = 0; i < _headers.Count; i++)
        {
            if (IsMetadata(_headers.NameOf(i)))
            {
                copy.Add(_headers.Name(i), _headers.Value(i));
            }
        }
    }

    public bool TryGetValue(string key, out ReadOnlySpan<byte> value)
    {
        value = default;
        if (_headers is null)
        {
            return false;
        }

        if (key == ":authority")
        {
            value = _headers.Authority;
            return true;
        }

        for (var i = 0; i < _headers.Count; i++)
        {
            if (IsMetadata(_headers.NameOf(i)) && Ascii.Equals(_headers.Name(i), key))
            {
                value = key.EndsWith("-bin", StringComparison.Ordinal)
                    ? BinaryMetadata.Decode(_headers.Value(i))
                    : _headers.Value(i);
                return true;
            }
        }

        return false;
    }

    private static bool IsMetadata(HeaderName name) =>
        name is not (HeaderName.ContentType or HeaderName.Te or HeaderName.GrpcTimeout or HeaderName.GrpcEncoding
            or HeaderName.GrpcAcceptEncoding or HeaderName.ContentLength);
}
