using System.Text;
using Netcd.Api.Errors;
using Netcd.Grpc;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Auditing;

/// <summary>
/// Writes the lines about calls that a caller was not allowed to make. Anybody who reaches the port can cause them, so
/// they have a budget: otherwise a stranger could rotate the lines about changes away. Thread safe.
/// </summary>
internal sealed class DeniedLines(IAccessLogOutput output, TimeProvider time)
{
    /// <summary>About 5,000 lines at once.</summary>
    public const int BurstBytes = 1 << 20;

    /// <summary>About 20 lines. The default files then last for three days.</summary>
    public const int BytesPerSecond = 4096;

    private static readonly Status[] Denials = Array.ConvertAll(
        [
            Refusal.PermissionDenied, Refusal.UserEmpty, Refusal.InvalidAuthToken, Refusal.AuthFailed,
            Refusal.NoPasswordUser,
        ],
        ErrorTable.For);

    private readonly Lock _gate = new();

    // Guarded by _gate.
    private readonly AccessLines _line = new();
    private double _budget = BurstBytes;
    private long _budgetAt = time.GetTimestamp();
    private long _skipped;

    /// <summary>Writes a line if the status is about the caller, and not about the request.</summary>
    public void Add(
        in Author author, ReadOnlySpan<byte> call, Status status, InternalRequestKind kind, ReadOnlySpan<byte> message)
    {
        if (!Denials.Contains(status))
        {
            return;
        }

        lock (_gate)
        {
            var now = time.GetTimestamp();
            var earned = time.GetElapsedTime(_budgetAt, now).TotalSeconds * BytesPerSecond;
            (_budget, _budgetAt) = (Math.Min(_budget + earned, BurstBytes), now);
            if (_budget <= 0)
            {
                _skipped++;
                return;
            }

            _line.Clear();
            _line.Begin(time.GetUtcNow().UtcDateTime, author, "Denied"u8).Word("call"u8, call);
            AddSubject(kind, message);
            _line.Text("reason"u8, Encoding.UTF8.GetBytes(status.Message));
            (_skipped == 0 ? _line : _line.Number("skipped"u8, _skipped)).End();
            (_budget, _skipped) = (_budget - _line.Written.Length, 0);
            output.Append(_line.Written, _line.Count);
        }
    }

    // Returns false if the request names nothing.
    private bool AddSubject(InternalRequestKind kind, ReadOnlySpan<byte> message)
    {
        switch (kind)
        {
            case InternalRequestKind.Put:
                _line.Text("key"u8, PutRequestView.Parse(message).Key);
                return true;
            case InternalRequestKind.DeleteRange:
                var range = DeleteRangeRequestView.Parse(message);
                _line.Range(range.Key, range.RangeEnd);
                return true;
            case InternalRequestKind.Txn:
                var txn = TxnRequestView.Parse(message);
                return AddFirstWrite(txn.Success) || AddFirstWrite(txn.Failure);
            case InternalRequestKind.LeaseRevoke:
                _line.Lease(LeaseIdRequest.Parse(message));
                return true;
            case InternalRequestKind.Authenticate:
                // The caller passes only the name.
                _line.Text("name"u8, message);
                return true;
            case var _ when AccessLog.IsOfAuth(kind) && AuthRequestView.Parse(kind, message).Name is [_, ..] name:
                _line.Text("name"u8, name);
                return true;
            default:
                return false;
        }
    }

    private bool AddFirstWrite(RepeatedMessages operations)
    {
        foreach (var message in operations)
        {
            var operation = RequestOpView.Parse(message);
            var kind = operation.Kind switch
            {
                RequestOpKind.Put => InternalRequestKind.Put,
                RequestOpKind.DeleteRange => InternalRequestKind.DeleteRange,
                _ => InternalRequestKind.None,
            };
            if (AddSubject(kind, operation.Message))
            {
                return true;
            }
        }

        return false;
    }
}
