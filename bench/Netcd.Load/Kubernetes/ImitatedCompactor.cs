using Google.Protobuf;
using Netcd.Load.GrpcGo;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Kubernetes;

/// <summary>Compacts like an API server: it updates a key, and compacts to the revision of its last update.</summary>
internal sealed class ImitatedCompactor(ImitatedStorage storage, GoConnection connection)
{
    private readonly ByteString _key = ByteString.CopyFromUtf8($"{storage.Root}compact_rev_key");
    private long _lastUpdate;

    public async Task StepAsync()
    {
        var revision = _lastUpdate;
        var answer = await storage.WriteIfAsync(connection, _key, revision, ByteString.CopyFromUtf8($"{revision}"));
        LoadException.ThrowUnless(answer.Succeeded, "the compactor had a conflict: raise --compact-seconds");
        _lastUpdate = answer.Header.Revision;
        if (revision > 0)
        {
            storage.CompactedRevision = revision;
            await storage.CallAsync(
                connection, "KV/Compact", new CompactionRequest { Revision = revision }, CompactionResponse.Parser);
        }
    }

    /// <summary>Checks that the server refuses to read the revision before a compaction.</summary>
    public static async Task VerifyAsync(GoConnection connection, long compactedRevision)
    {
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8("any"), Revision = compactedRevision - 1 };
        try
        {
            await connection.CallAsync("KV/Range", request, RangeResponse.Parser);
        }
        catch (LoadException problem) when (problem.Message.Contains("compacted", StringComparison.Ordinal))
        {
            return;
        }

        throw new LoadException("the server still reads a compacted revision");
    }
}
