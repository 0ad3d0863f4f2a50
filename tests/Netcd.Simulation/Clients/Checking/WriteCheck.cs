using Google.Protobuf;
using Netcd.Base;
using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;
using Netcd.TestKit;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>
/// Finds the entry of each write, and checks the answer against it. Entries are recognized by their bytes, so a request
/// that equals an earlier one, or one of the members' own, gets an unknown field with its call's number.
/// </summary>
internal sealed class WriteCheck(EtcdModel model, AnswerJudge judge, KeyLimitCheck limits, Prng prng)
{
    // Field 1001, a number.
    private static readonly byte[] MarkTag = [0xC8, 0x3E];

    private readonly Dictionary<(int Field, ByteString Bytes), ExpectedWrite> _writes = [];
    private readonly OddEncoder _odd = new(prng);

    public static string? PasswordIn(IMessage? request) =>
        (request as AuthUserAddRequest)?.Password ?? (request as AuthUserChangePasswordRequest)?.Password;

    /// <summary>Sets the bytes of a call. Null if its entry could not be told from that of an open one.</summary>
    public ExpectedWrite? Expect(ClientCall call, bool isOdd)
    {
        var write = new ExpectedWrite(call);
        var (field, request) = (call.Method.LogField, call.Request);
        if (NameIn(request) is { } name)
        {
            var isFree = !_writes.TryGetValue((field, name), out var earlier) || earlier.Index > 0 || earlier.IsRefused;
            return isFree ? _writes[(field, name)] = write : null;
        }

        var bytes = request.ToByteArray();
        var logged = request is TxnRequest txn ? LoggedRequest.Wrap(txn).ToByteArray() : bytes;
        if (request is not (LeaseRevokeRequest or CompactionRequest or AlarmRequest or LeaseGrantRequest { ID: 0 })
            && _writes.TryAdd((field, UnsafeByteOperations.UnsafeWrap(logged)), write))
        {
            call.Payload = isOdd ? _odd.Encode(request) : bytes;
            return write;
        }

        // A request without fields gets a number that other requests use for theirs.
        byte[] tag = request.Descriptor.Fields.InFieldNumberOrder().Count == 0 ? [(byte)(prng.Next(1, 5) << 3)] : MarkTag;
        byte[] mark = [.. tag, .. CanonicalCheck.Varint((ulong)call.Number)];
        call.Payload = [.. bytes, .. mark];
        _writes.Add((field, UnsafeByteOperations.UnsafeWrap((byte[])[.. logged, .. mark])), write);
        return write;
    }

    /// <summary>Finds and checks the write of the next entry; null if it is no client's.</summary>
    public ExpectedWrite? Match(LoggedRequest logged)
    {
        if (Find(logged) is not { } write)
        {
            return null;
        }

        var (call, user) = (write.Call, logged.Header.Username);
        if (write.Index > 0 || write.IsRefused || call.WasNeverProposed)
        {
            judge.Fail("log", call, write.Index > 0 ? $"is in entry {write.Index}, and again in the next one"
                : write.IsRefused ? $"was refused with \"{call.Status?.Message}\", but is in the next entry"
                : "was given up while its member had no leader, but is in the next entry");
        }

        // While authentication is off, an entry need not name its user.
        var isNamed = user.Length == 0
            ? call.Caller.Name.Length == 0 || model.AnySince(call.LocalIndex, static moment => !moment.Auth.IsEnabled)
            : user == call.Caller.Name && logged.Header.AuthRevision >= model[call.LocalIndex].Auth.Revision
                && logged.Header.AuthRevision <= model.Now.Auth.Revision;
        if (!isNamed || !model.AnySince(call.LocalIndex, moment => judge.RefusalAt(moment, call, admissionOnly: true) is null))
        {
            judge.Fail("permissions", call, $"is in the log for \"{user}\" at auth revision {logged.Header.AuthRevision}");
        }

        if (call.FreeBytes is { } free && ModelValidation.Exceeds(call.Request, free))
        {
            judge.Fail("quota", call, $"is in the log, but costs {ModelValidation.CostOf(call.Request)} bytes, and its member had {free}");
        }

        limits.CheckLogged(call);
        write.Index = model.Index + 1;
        return write;
    }

    /// <summary>Checks a write whose call has ended.</summary>
    public void Check(ExpectedWrite write)
    {
        var call = write.Call;
        var status = call.Status ?? ClientCall.Lost;
        if (status == ModelErrors.NoSpace && !WasRaised(call, AlarmType.Nospace) && !judge.IsExcused(call))
        {
            judge.Fail("quota", call, "was refused for lack of space, but no alarm was raised");
        }

        if (KeyLimitCheck.IsRefusal(status))
        {
            write.IsRefused = true;
            judge.Require(write.Index == 0, call, "was refused at a key limit, but is in the log");
            limits.CheckRefusal(call);
        }
        else if (status == ClientCall.Lost || status == ClientCall.GaveUp || ModelErrors.LeavesOpen(status)
            || status.Message.StartsWith("netcd:", StringComparison.Ordinal))
        {
            judge.Require(!judge.IsServed(call, status), call, $"etcd would not answer \"{status.Message}\"");
        }
        else if (write.Answer is { } answer)
        {
            CheckApplied(write, answer);
        }
        else if (status.IsOK)
        {
            judge.Fail("log", call, "was acknowledged, but no member has applied it");
        }
        else
        {
            // A member over its quota refuses before it checks anything else.
            write.IsRefused = true;
            if (judge.Screen(call))
            {
                judge.Justify(call, status, status == ModelValidation.Check(call.Request) || IsForSpace(call)
                    || (status == ModelErrors.NoSpace && ModelValidation.NeedsSpace(call.Request) && WasRaised(call, AlarmType.Nospace))
                    || (status == ModelErrors.Corrupt && WasRaised(call, AlarmType.Corrupt)));
            }
        }
    }

    // The server hashes the passwords in these requests.
    private static ByteString? NameIn(IMessage request) =>
        ((request as AuthUserAddRequest)?.Name ?? (request as AuthUserChangePasswordRequest)?.Name) is { } name ? ByteString.CopyFromUtf8(name) : null;

    private ExpectedWrite? Find(LoggedRequest logged)
    {
        if (_writes.TryGetValue((logged.Field, NameIn(logged.Message) ?? logged.Bytes), out var write)
            || (logged.Message is LeaseGrantRequest grant
                && _writes.TryGetValue((logged.Field, new LeaseGrantRequest(grant) { ID = 0 }.ToByteString()), out write)))
        {
            return write;
        }

        if (logged.Message is not (PutRequest or DeleteRangeRequest or TxnRequest or LeaseGrantRequest))
        {
            return null;
        }

        var type = logged.Message.Descriptor;
        var known = type.Parser.WithDiscardUnknownFields(true).ParseFrom(logged.Bytes).ToByteString();
        if (_writes.TryGetValue((logged.Field, known), out write)
            && !known.Span.SequenceEqual(CanonicalCheck.WithoutUnknownEnd(type, logged.Bytes.ToByteArray())))
        {
            judge.Fail("canonical form", write.Call, $"Go would not write {Convert.ToHexString(logged.Bytes.Span[..Math.Min(logged.Bytes.Length, 200)])}");
        }

        return write;
    }

    private void CheckApplied(ExpectedWrite write, ModelAnswer answer)
    {
        var call = write.Call;
        judge.Require(ModelValidation.Check(call.Request) is null, call, "is invalid, but in the log");

        // A request that exceeds the quota is carried out, and refused afterwards.
        if (answer.Status.IsOK && call.Link.FreeBytesBefore.TryGetValue(write.Index, out var free) && ModelValidation.Exceeds(call.Request, free))
        {
            judge.Expect("quota", call, new ModelAnswer(ModelErrors.NoSpace));
            return;
        }

        judge.Expect("write", call, answer);
        if (call.Status is not { IsOK: true } || !judge.IsServed(call, call.Status))
        {
            return;
        }

        var (revision, applied) = (call.Header?.Revision ?? 0, model[write.Index].Revision);
        judge.CheckHeader(call, call.Header);
        if (call.Request is PutRequest or DeleteRangeRequest or TxnRequest ? revision != applied : revision < applied)
        {
            judge.Fail("write", call, $"has revision {revision}, but its entry {write.Index} has {applied}");
        }
    }

    private bool IsForSpace(ClientCall call) => call.Status == ModelErrors.NoSpace && judge.IsQuotaSmall
        && ModelValidation.Exceeds(call.Request, call.FreeBytes ?? 0);

    private bool WasRaised(ClientCall call, AlarmType alarm) => model.AnySince(call.LocalIndex, moment => moment.Has(alarm));
}
