using Google.Protobuf;
using Netcd.Load.Polling;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Kubernetes;

/// <summary>Compacts like an API server: it updates a key, and compacts to the revision of its last update.</summary>
internal sealed class ImitatedCompactor(ImitatedStorage storage)
{
    private readonly PolledGoConnection _connection = storage.Connect();
    private readonly ByteString _key = ByteString.CopyFromUtf8($"{storage.Root}compact_rev_key");
    private long _lastUpdate;
    private bool _isBusy;

    /// <summary>Makes the next compaction, unless the last one is still waiting for its answer.</summary>
    public async Task StepAsync()
    {
        if (_isBusy)
        {
            return;
        }

        _isBusy = true;
        var revision = _lastUpdate;
        var answer = await storage.WriteIfAsync(_connection, _key, revision, ByteString.CopyFromUtf8($"{revision}"));
        LoadException.ThrowUnless(answer.Succeeded, "the compactor had a conflict");
        _lastUpdate = answer.Header.Revision;
        if (revision > 0)
        {
            storage.CompactedRevision = revision;
            await storage.CallAsync<CompactionResponse>(
                _connection, "KV/Compact", new CompactionRequest { Revision = revision });
        }

        _isBusy = false;
    }

    /// <summary>Checks that the server refuses to read the revision before the last compaction.</summary>
    public async Task VerifyAsync()
    {
        if (storage.CompactedRevision == 0)
        {
            return;
        }

        var request = new RangeRequest { Key = _key, Revision = storage.CompactedRevision - 1 };
        try
        {
            await storage.CallAsync<RangeResponse>(_connection, "KV/Range", request);
        }
        catch (CallFailedException problem) when (problem.IsCompacted)
        {
            return;
        }

        throw new LoadException("the server still reads a compacted revision");
    }
}
