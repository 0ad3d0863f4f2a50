using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Netcd.Base.Protobuf;
using Netcd.Store.Auth;

namespace Netcd.Api.Auth.Passwords;

/// <summary>
/// Remembers which passwords were correct, so that the next login of the same user needs no bcrypt hash.
/// </summary>
/// <remarks>
/// Each entry is a keyed hash of the user's record and the password. The key never leaves this process, so without it
/// nobody can guess passwords, even with the rest of the memory. The record contains the stored hash, so any change to
/// the user makes the entry useless. Only successful logins are remembered: every wrong guess costs a full bcrypt hash,
/// as does the first correct one.
/// </remarks>
internal sealed class LoginCache
{
    // Made at the first login, because OpenSSL's random generator takes time and memory to set up.
    private readonly Lazy<byte[]> _key = new(static () => RandomNumberGenerator.GetBytes(32));
    private readonly Lock _lock = new();

    // Guarded by _lock. There are two generations. Entries that were not used since the younger one was started are
    // dropped together with the older one.
    private HashSet<LoginDigest> _young = [];
    private HashSet<LoginDigest> _old = [];

    /// <summary>Returns the entry for a user and password.</summary>
    public LoginDigest DigestOf(AuthUser user, ReadOnlySpan<byte> password)
    {
        var record = AuthRecord.Encode(user);
        var content = new byte[ProtoSize.Delimited(1, record.Length) + password.Length];
        var writer = new ProtoWriter(content);
        writer.Delimited(1, record);
        writer.Raw(password);
        Span<byte> digest = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(_key.Value, content, digest);
        CryptographicOperations.ZeroMemory(content);
        return new LoginDigest(digest);
    }

    public bool Contains(in LoginDigest digest)
    {
        lock (_lock)
        {
            if (_young.Contains(digest))
            {
                return true;
            }

            if (!_old.Contains(digest))
            {
                return false;
            }

            AddLocked(digest);
            return true;
        }
    }

    public void Add(in LoginDigest digest)
    {
        lock (_lock)
        {
            AddLocked(digest);
        }
    }

    private void AddLocked(in LoginDigest digest)
    {
        if (_young.Count >= ApiLimits.LoginsRemembered)
        {
            (_old, _young) = (_young, _old);
            _young.Clear();
        }

        _young.Add(digest);
    }
}

/// <summary>256 bits that look random to anyone without the key.</summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct LoginDigest(UInt128 High, UInt128 Low)
{
    public LoginDigest(ReadOnlySpan<byte> bytes)
        : this(BinaryPrimitives.ReadUInt128BigEndian(bytes), BinaryPrimitives.ReadUInt128BigEndian(bytes[16..]))
    {
    }
}
