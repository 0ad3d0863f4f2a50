using System.Buffers.Binary;
using System.Security.Cryptography;
using Netcd.Base;
using Netcd.State.Machine.Membership;

namespace Netcd.Server.Tests.Membership;

public sealed class IdHashTests
{
    [Fact]
    public void The_hash_equals_the_start_of_SHA1_at_every_length()
    {
        var random = new Prng(1);
        for (var length = 0; length <= 600; length++)
        {
            var bytes = new byte[length];
            random.Fill(bytes);
#pragma warning disable CA5350 // etcd derives its ids with SHA-1.
            Assert.Equal(BinaryPrimitives.ReadUInt64BigEndian(SHA1.HashData(bytes)), IdHash.Of(bytes));
#pragma warning restore CA5350
        }
    }
}
