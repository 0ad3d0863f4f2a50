using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Api.Auditing;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.GoSyntax;
using Netcd.Base.Protobuf;
using Netcd.Grpc;
using Netcd.Store.Readers;
using Netcd.Store.Storage;

namespace Netcd.Api.Maintenance;

/// <summary>
/// Sends the database file in parts of 32 KiB, followed by its SHA-256 as a further part. The read view usually keeps
/// pages of the file until the call ends. Upstream: Snapshot in server/etcdserver/api/v3rpc/maintenance.go.
/// </summary>
internal sealed class SnapshotCall : PumpedCall
{
    private const string Name = "Snapshot";
    private const int RemainingField = 2;
    private const int BlobField = 3;
    private const int VersionField = 4;

    private byte[] _version = [];
    private Author _author;
    private DatabaseImage? _snapshot;
    private IncrementalHash? _hash;
    private long _began;
    private long _position;
    private bool _isHashMade;

    public SnapshotCall(SnapshotMethod method, StreamOut output, in CallHead head)
        : base(method, output, RequestShapes.SnapshotRequest, head)
    {
    }

    protected override void Receive(ReadOnlySpan<byte> message)
    {
        var refusal = Admit(out var caller);
        _author = new Author(Api.Member.Auth.IsEnabled ? caller.Name : null, Usage);
        if (refusal is not null)
        {
            Api.Options.AccessLog?.Deny(_author, Name, refusal);
            Finish(refusal);
            return;
        }

        Start();
    }

    // The first message waits for a backend commit.
    protected override void Run(Action pump)
    {
        if (_snapshot is not null)
        {
            base.Run(pump);
        }
        else if (!Api.DiskWork.TryRun(Sender, pump))
        {
            Finish(ErrorTable.For(Refusal.TooManyRequests));
        }
    }

    protected override bool TryMakeNext()
    {
        if (_snapshot is null)
        {
            _began = Api.Time.GetTimestamp();
            _version = Encoding.UTF8.GetBytes(Api.Member.Store.StorageVersion ?? "");
            _snapshot = Api.Member.Store.OpenImage(mayEnd: true);

            // A client that stops before the end has still got a part of the data.
            Api.Options.AccessLog?.Record(_author, Name);
            Api.Logger.LogInformation(
                "sending database snapshot to client {TotalBytes} {Size}",
                _snapshot.LengthBytes,
                HumanBytes.Format((ulong)_snapshot.LengthBytes));
            _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        }

        Invariant.Check(_hash is not null);
        if (_position < _snapshot.LengthBytes)
        {
            try
            {
                OfferPart(_snapshot, _hash);
                return true;
            }
            catch (ReaderEndedException)
            {
                // The offered part is not sent.
                Finish(ErrorTable.SnapshotEnded);
                return false;
            }
        }

        if (!_isHashMade)
        {
            // Without the hash, no client takes the file for complete.
            if (!TryCheck(_snapshot))
            {
                return false;
            }

            _isHashMade = true;
            var digest = _hash.GetHashAndReset();
            digest.CopyTo(OfferChunk(digest.Length, remaining: 0));
            return true;
        }

        Api.Logger.LogInformation(
            "successfully sent database snapshot to client {TotalBytes} {Size} {Took}",
            _snapshot.LengthBytes,
            HumanBytes.Format((ulong)_snapshot.LengthBytes),
            Api.Time.GetElapsedTime(_began));
        Api.Metrics.SnapshotSeconds.ObserveSince(Api.Time, _began);
        Finish(Status.OK);
        return false;
    }

    protected override TimeSpan RestAfter(int bytes) => _snapshot?.Pace.After(bytes) ?? TimeSpan.Zero;

    protected override void Release()
    {
        _snapshot?.Dispose();
        _hash?.Dispose();
    }

    // Damage ends the call like that of any read.
    private bool TryCheck(DatabaseImage snapshot)
    {
        try
        {
            while (snapshot.ContinueCheck())
            {
                if (IsClosed)
                {
                    return false;
                }
            }

            return true;
        }
        catch (ReaderEndedException)
        {
            Finish(ErrorTable.SnapshotEnded);
            return false;
        }
    }

    private void OfferPart(DatabaseImage snapshot, IncrementalHash hash)
    {
        var length = (int)Math.Min(ApiLimits.SnapshotChunkBytes, snapshot.LengthBytes - _position);
        var blob = OfferChunk(length, snapshot.LengthBytes - _position - length);
        var read = snapshot.Read(_position, blob);
        Invariant.Check(read == length, $"snapshot read {read} of {length} bytes at {_position}");
        hash.AppendData(blob);
        _position += length;
    }

    /// <summary>
    /// Offers a SnapshotResponse whose blob the caller fills. The fields before the blob go to the head. The blob and
    /// the fields after it go to the body.
    /// </summary>
    private Span<byte> OfferChunk(int length, long remaining)
    {
        Span<byte> head = stackalloc byte[32];
        var writer = new ProtoWriter(head);
        writer.Int64(RemainingField, remaining);
        writer.DelimitedHeader(BlobField, length);
        var body = SharedBytes.Rent(length + ProtoSize.Bytes(VersionField, _version.Length));
        var tail = new ProtoWriter(body.Span[length..]);
        tail.Bytes(VersionField, _version);
        Offer(head[..writer.Position], body);
        return body.Span[..length];
    }
}
