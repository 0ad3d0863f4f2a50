using Netcd.Base.Protobuf;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Kubernetes;

/// <summary>The answer to a range of one resource.</summary>
internal sealed class ObjectPage(ObjectCodec codec, int limit)
{
    public long Revision { get; private set; }

    public List<ObjectState> Objects { get; } = new(Math.Max(1, limit));

    public bool HasMore { get; private set; }

    public long Count { get; private set; }

    /// <summary>Reads fields of a <c>RangeResponse</c>, and checks their keys and values without a copy.</summary>
    public void Merge(ReadOnlySpan<byte> fields)
    {
        var reader = new ProtoReader(fields);
        while (reader.TryReadTag(out var field, out var type))
        {
            switch (field)
            {
                case 1:
                    Revision = ResponseHeader.Parser.ParseFrom(reader.ReadBytes(type)).Revision;
                    break;
                case 2:
                    Objects.Add(codec.Read(reader.ReadBytes(type)));
                    break;
                case 3:
                    HasMore = reader.ReadBool(type);
                    break;
                case 4:
                    Count = reader.ReadInt64(type);
                    break;
                default:
                    reader.Skip(type);
                    break;
            }
        }
    }
}
