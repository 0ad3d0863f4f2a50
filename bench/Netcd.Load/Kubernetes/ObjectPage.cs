using Netcd.Base.Protobuf;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Kubernetes;

/// <summary>The answer to a range of one resource.</summary>
internal sealed record ObjectPage(long Revision, List<ObjectState> Objects, bool HasMore, long Count)
{
    /// <summary>Reads a <c>RangeResponse</c>, and checks its keys and values without copying them.</summary>
    public static ObjectPage Read(ReadOnlySpan<byte> message, ObjectCodec codec)
    {
        var reader = new ProtoReader(message);
        var (revision, hasMore, count) = (0L, false, 0L);
        var objects = new List<ObjectState>(message.Length / 2048);
        while (reader.TryReadTag(out var field, out var type))
        {
            switch (field)
            {
                case 1:
                    revision = ResponseHeader.Parser.ParseFrom(reader.ReadBytes(type)).Revision;
                    break;
                case 2:
                    objects.Add(codec.Read(reader.ReadBytes(type)));
                    break;
                case 3:
                    hasMore = reader.ReadBool(type);
                    break;
                case 4:
                    count = reader.ReadInt64(type);
                    break;
                default:
                    reader.Skip(type);
                    break;
            }
        }

        return new(revision, objects, hasMore, count);
    }
}
