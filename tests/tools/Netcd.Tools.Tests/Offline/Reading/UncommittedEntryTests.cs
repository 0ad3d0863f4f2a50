using Google.Protobuf;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Inspect.Reading;
using Netcd.Offline.Backups;
using Netcd.Offline.Reading;
using Netcd.Offline.Tests.Support;
using Netcd.Proto.EtcdServer;
using Netcd.State.Machine.Requests;
using Netcd.Wal;

namespace Netcd.Offline.Tests.Reading;

/// <summary>
/// Tests entries that are in the log but not committed according to its last hard state. A killed member leaves such
/// entries. If it is the only member, it may already have acknowledged them.
/// </summary>
public sealed class UncommittedEntryTests : IDisposable
{
    private readonly OfflineFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData("a=http://127.0.0.1:21001", false, 0, "new/committed new/unknown")]
    [InlineData("a=http://127.0.0.1:21001,b=http://127.0.0.1:21002", false, 1, "new/committed")]
    [InlineData("a=http://127.0.0.1:21001,b=http://127.0.0.1:21002", true, 0, "new/committed new/unknown")]
    public async Task Uncommitted_entries_are_read_from_the_only_member_or_on_request(
        string members, bool withUncommitted, int uncommitted, string keys)
    {
        var directory = _fixture.Path("restored");
        await new BackupRestore(_fixture.Tools, new RestoreOptions
        {
            BackupPath = _fixture.KubeRegistry(),
            Name = "a",
            DataDirectory = directory,
            InitialCluster = members,
            InitialAdvertisePeerUrls = "http://127.0.0.1:21001",
        }).RunAsync(default);
        AddToLog(Path.Combine(directory, "member/wal"), "new/committed", "new/unknown");

        await using var reader = FileReader.Open(
            _fixture.Tools, directory, new StoreFileOptions { WithUncommitted = withUncommitted });
        var found = new List<string>();
        await foreach (var key in reader.ReadKeysAsync(KeySpan.Prefix("new/"u8.ToArray()), 0, false, default))
        {
            found.Add(ByteString.CopyFrom(key.Key.Span).ToStringUtf8());
        }

        Assert.Equal((uncommitted, keys), (reader.UncommittedEntries, string.Join(' ', found)));
    }

    // Adds the entries in term 2. The hard state commits only the first one.
    private static void AddToLog(string directory, params string[] keys)
    {
        var start = WriteAheadLog.ValidSnapshots(RealDisk.Instance, directory)[^1];
        using var log = WriteAheadLog.Open(RealDisk.Instance, directory, start, out _);
        var entries = keys.Select((key, position) => new Entry(
            new Term(2), new LogIndex(start.Index.Value + (ulong)position + 1), EntryType.Normal, Put(key))).ToArray();
        log.Append(new HardState(new Term(2), MemberId.None, entries[0].Index), entries);
        log.Persist();
    }

    private static byte[] Put(string key) => InternalRequestEncoder.Encode(
        InternalRequestKind.Put,
        new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8("1") }.ToByteArray(),
        id: 1,
        userName: default,
        authRevision: 0);
}
