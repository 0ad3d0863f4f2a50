using System.Diagnostics;
using System.Globalization;
using Netcd.Base;
using Netcd.Kubernetes.Tests.Support;
using Xunit.Abstractions;

namespace Netcd.Kubernetes.Tests;

/// <summary>Decoding arbitrary bytes never throws, and uses little memory.</summary>
public sealed class HostileValueTests(ITestOutputHelper output)
{
    private const int BytesPerByteMax = 200;

    [Fact]
    public void Random_and_damaged_values_cause_no_exception()
    {
        var inputs = Count("NETCD_VALUES", 5_000);
        var seed = (ulong)Count("NETCD_VALUES_SEED", Random.Shared.Next());
        var random = new Prng(seed);
        var samples = RealRegistry.Values.Select(pair => pair.Value).Where(value => value.Length < 4096).ToArray();
        var (objects, slowest) = (0, TimeSpan.Zero);
        for (var input = 0; input < inputs; input++)
        {
            var value = random.Percent(10) ? Noise(random) : Damaged(samples[random.Next(samples.Length)], random);
            var start = Stopwatch.GetTimestamp();
            try
            {
                objects += Read(value, withYaml: input % 10 == 0) ? 1 : 0;
            }
            catch (Exception problem)
            {
                throw new InvalidOperationException(
                    $"input {input} of seed {seed}: {Convert.ToBase64String(value)}", problem);
            }

            var time = Stopwatch.GetElapsedTime(start);
            slowest = time > slowest ? time : slowest;
        }

        output.WriteLine($"{inputs} values, seed {seed}: {objects} objects, slowest {slowest.TotalMilliseconds:0.0} ms");
        Assert.InRange(objects, inputs / 100, inputs);
    }

    [Theory]
    [InlineData("a list of empty containers")]
    [InlineData("empty fields without a name")]
    [InlineData("messages in messages")]
    [InlineData("lists in lists in JSON")]
    [InlineData("lists in lists in CBOR")]
    [InlineData("schemas in schemas")]
    public void Memory_is_limited_by_the_length_of_the_value(string kind)
    {
        var value = Hostile(kind, 100_000);
        Read(value, withYaml: false);
        var before = GC.GetAllocatedBytesForCurrentThread();
        Read(value, withYaml: false);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, (long)value.Length * BytesPerByteMax);
    }

    private static byte[] Hostile(string kind, int length) => kind switch
    {
        "a list of empty containers" => Envelope("v1", "Pod", Field(2, Repeat([0x12, 0], length))),
        "empty fields without a name" => Envelope("v1", "Nothing", Repeat([0x12, 0], length)),
        "messages in messages" => Envelope("v1", "Nothing", Nest(2, length)),
        "lists in lists in JSON" => [.. "{\"a\":"u8, .. Repeat("["u8, length)],
        "lists in lists in CBOR" => [0xd9, 0xd9, 0xf7, .. Repeat([0x81], length)],
        _ => Envelope("apiextensions.k8s.io/v1", "CustomResourceDefinition", Nest(2, length)),
    };

    private static byte[] Repeat(ReadOnlySpan<byte> bytes, int length)
    {
        var result = new byte[length];
        for (var index = 0; index < length; index++)
        {
            result[index] = bytes[index % bytes.Length];
        }

        return result;
    }

    private static byte[] Nest(int field, int length)
    {
        var message = Array.Empty<byte>();
        while (message.Length < Math.Min(length, 5000))
        {
            message = Field(field, message);
        }

        return message;
    }

    private static byte[] Envelope(string apiVersion, string kind, byte[] content) =>
    [
        .. "k8s\0"u8,
        .. Field(1, [.. Field(1, System.Text.Encoding.UTF8.GetBytes(apiVersion)), .. Field(2, System.Text.Encoding.UTF8.GetBytes(kind))]),
        .. Field(2, content),
    ];

    private static byte[] Field(int number, byte[] content)
    {
        var result = new byte[content.Length + 8];
        var writer = new Netcd.Base.Protobuf.ProtoWriter(result);
        writer.Delimited(number, content);
        return result[..writer.Position];
    }

    private static byte[] Noise(Prng random)
    {
        ReadOnlySpan<byte> start = random.Next(4) switch { 0 => "k8s\0"u8, 1 => "{"u8, 2 => [0xd9, 0xd9, 0xf7], _ => [] };
        var value = new byte[start.Length + random.Next(300)];
        random.Fill(value);
        start.CopyTo(value);
        return value;
    }

    // Changes a few bytes. A part may also be inserted, missing or repeated.
    private static byte[] Damaged(byte[] sample, Prng random)
    {
        var value = sample.ToArray();
        for (var changes = random.Next(1, 4); changes > 0; changes--)
        {
            var position = random.Next(value.Length);
            value[position] = random.Percent(50) ? (byte)random.NextUInt64() : (byte)(value[position] ^ (1 << random.Next(8)));
        }

        // Half a surrogate pair, an infinite number, a duplicate name, a large length, an empty message. An insertion
        // makes the lengths around it wrong, so most values get none.
        ReadOnlySpan<byte> part = random.Next(25) switch
        {
            0 => "\\ud800"u8,
            1 => "1e999"u8,
            2 => "\"metadata\":"u8,
            3 => [0x0a, 0xff, 0xff, 0xff, 0xff, 0x07],
            4 => [0x0a, 0x00],
            _ => [],
        };
        var from = random.Next(value.Length);
        value = [.. value[..from], .. part, .. value[from..]];
        return random.Next(6) switch
        {
            0 => value[..from],
            1 => [.. value[..from], .. value[random.Next(value.Length)..]],
            _ => value,
        };
    }

    private static bool Read(byte[] value, bool withYaml)
    {
        ObjectReader.ReadHeader(value, KindTable.BuiltIn);
        if (ObjectReader.Read(value, KindTable.BuiltIn) is not { } stored)
        {
            return false;
        }

        if (withYaml)
        {
            YamlText.Write(stored.Content, TextWriter.Null);
        }

        return true;
    }

    private static int Count(string variable, int usual) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out var count) ? count : usual;
}
