using Google.Protobuf;
using Netcd.Proto.Auth;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Neighbours;

/// <summary>Short forms of the requests that rows send.</summary>
internal static class Requests
{
    /// <summary>The prefix of the keys that a row prepares.</summary>
    public const string Stored = "k/";

    /// <summary>The prefix of the keys that a greedy client writes. They are deleted before memory is read.</summary>
    public const string Written = "w/";

    /// <summary>The longest value that leaves room for the rest of a request within 1.5 MiB.</summary>
    public const int ValueBytesMax = (1536 * 1024) - 256;

    public static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    public static string Key(int number, string prefix = Stored) => $"{prefix}{number:d6}";

    public static ByteString End(string prefix) => Bytes(prefix[..^1] + (char)(prefix[^1] + 1));

    public static PutRequest Put(string key, int valueBytes, long lease = 0) =>
        new() { Key = Bytes(key), Value = UnsafeByteOperations.UnsafeWrap(new byte[valueBytes]), Lease = lease };

    public static RangeRequest Get(string key) => new() { Key = Bytes(key) };

    public static RangeRequest List(string prefix = Stored) => new() { Key = Bytes(prefix), RangeEnd = End(prefix) };

    public static RangeRequest Between(int first, int end) =>
        new() { Key = Bytes(Key(first)), RangeEnd = Bytes(Key(end)) };

    public static TxnRequest Txn(IEnumerable<RequestOp> operations) => new() { Success = { operations } };

    public static TxnRequest Txn(int count, Func<int, RangeRequest> read) =>
        Txn(Enumerable.Range(0, count).Select(number => new RequestOp { RequestRange = read(number) }));

    /// <summary>Deletes the keys with a prefix, and returns how many there were.</summary>
    public static long Delete(RawConnection connection, string prefix) => DeleteRangeResponse.Parser.ParseFrom(
        connection.Call("KV/DeleteRange", new DeleteRangeRequest { Key = Bytes(prefix), RangeEnd = End(prefix) }).Last)
        .Deleted;

    public static long Revision(RawConnection connection) =>
        RangeResponse.Parser.ParseFrom(connection.Call("KV/Range", Get("none")).Last).Header.Revision;

    public static void Compact(RawConnection connection)
    {
        var put = PutResponse.Parser.ParseFrom(connection.Call("KV/Put", Put("compacted", 0)).Last);
        connection.Call("KV/Compact", new CompactionRequest { Revision = put.Header.Revision, Physical = true });
    }

    /// <summary>Writes keys in transactions.</summary>
    public static void Fill(RawConnection connection, int keys, int valueBytes, long lease = 0)
    {
        var batches = Enumerable.Range(0, keys).Chunk(Math.Clamp(1_000_000 / (valueBytes + 32), 1, 125)).ToArray();
        connection.CallMany("KV/Txn", batches.Length, 16, batch =>
            Txn(batches[batch].Select(number => new RequestOp { RequestPut = Put(Key(number), valueBytes, lease) })));
    }

    public static long Grant(RawConnection connection, int seconds, long id = 0) => LeaseGrantResponse.Parser.ParseFrom(
        connection.Call("Lease/LeaseGrant", new LeaseGrantRequest { TTL = seconds, ID = id }).Last).ID;

    /// <summary>Renews a lease on an open stream, and returns whether it still exists.</summary>
    public static bool Renew(RawConnection connection, RawCall stream, long lease)
    {
        var answers = stream.Messages + 1;
        connection.Send(stream, new LeaseKeepAliveRequest { ID = lease });
        connection.Receive(stream, answers);
        return LeaseKeepAliveResponse.Parser.ParseFrom(stream.Last).TTL > 0;
    }

    /// <summary>Adds a user with a role of the same name. The name is also the password.</summary>
    public static void AddUser(RawConnection connection, string name)
    {
        connection.Call("Auth/UserAdd", new AuthUserAddRequest { Name = name, Password = name });
        connection.Call("Auth/RoleAdd", new AuthRoleAddRequest { Name = name });
        connection.Call("Auth/UserGrantRole", new AuthUserGrantRoleRequest { User = name, Role = name });
    }

    public static AuthRoleGrantPermissionRequest Permit(string role, string prefix) => new()
    {
        Name = role,
        Perm = new() { PermType = Permission.Types.Type.Readwrite, Key = Bytes(prefix), RangeEnd = End(prefix) },
    };

    public static string LogIn(RawConnection connection, string name) => AuthenticateResponse.Parser.ParseFrom(
        connection.Call("Auth/Authenticate", new AuthenticateRequest { Name = name, Password = name }).Last).Token;

    public static void Expect(long actual, long expected, string what) =>
        LoadException.ThrowUnless(actual == expected, $"{actual} {what} instead of {expected}");
}
