namespace Netcd.Grpc.Client.Tests;

public sealed class SecureSchemeStreamTests
{
    private const byte Headers = 1;

    // Every payload looks like the start of a request, so only the position in the stream tells them apart.
    [Fact]
    public async Task Only_the_scheme_of_each_request_changes_however_the_writes_are_cut()
    {
        var random = new Random(31);
        for (var round = 0; round < 100; round++)
        {
            List<byte> written = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8], expected = [.. written];
            for (var frame = 0; frame < 20; frame++)
            {
                var (type, length) = ((byte)random.Next(3), random.GetItems([0, 1, 2, 3, 11, 300, 70_000], 1)[0]);
                byte[] header = [(byte)(length >> 16), (byte)(length >> 8), (byte)length, type, 4, 0, 0, 0x83, 0x86];
                var payload = new byte[length];
                new byte[] { 0x83, 0x86, 0, 0, 2, Headers, 4, 0, 0, 0, 1, 0x83, 0x86 }.AsSpan(0, Math.Min(length, 13)).CopyTo(payload);
                written.AddRange([.. header, .. payload]);
                expected.AddRange([.. header, .. payload]);
                if (type == Headers && length >= 2)
                {
                    expected[^(length - 1)] = 0x87;
                }
            }

            var (bytes, output) = (written.ToArray(), new MemoryStream());
            await using var stream = new SecureSchemeStream(output);
            for (int at = 0, size; at < bytes.Length; at += size)
            {
                size = Math.Min(random.Next(random.Next(4) == 0 ? 40_000 : 12), bytes.Length - at);
                await stream.WriteAsync(bytes.AsMemory(at, size));
            }

            Assert.True(expected.ToArray().AsSpan().SequenceEqual(output.ToArray()), $"round {round}");
            Assert.True(written.ToArray().AsSpan().SequenceEqual(bytes));
        }
    }
}
