using System.Diagnostics;
using Netcd.Backup.Age;
using Netcd.Base;
using Netcd.Network.Tests;
using Netcd.TestKit;

namespace Netcd.Backup.Tests.Age;

[Collection(AloneCollection.Name)]
public sealed class AgeFormatTests
{
    private const int Chunk = 64 << 10;

    private static readonly AgeIdentity Key = AgeIdentity.Generate();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(Chunk - 1)]
    [InlineData(Chunk)]
    [InlineData(Chunk + 1)]
    [InlineData(3 * Chunk)]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public async Task Real_age_reads_our_files_and_we_read_its(int length)
    {
        Needs.Programs("age");
        using var directory = new TemporaryDirectory();
        var plain = new byte[length];
        new Prng((ulong)length).Fill(plain);
        await File.WriteAllTextAsync(directory.File("key"), Key.Reveal());
        await File.WriteAllBytesAsync(directory.File("ours"), Encrypt(plain, AgeIdentity.Generate().Recipient, Key.Recipient));
        var script = $"age -d -i key ours > plain && age -r {AgeIdentity.Generate().Recipient} -r {Key.Recipient} plain > theirs";
        using var age = Process.Start(new ProcessStartInfo("sh", ["-c", script]) { WorkingDirectory = directory.Path });
        Assert.NotNull(age);
        await age.WaitForExitAsync();
        Assert.Equal(0, age.ExitCode);
        Assert.Equal(plain, await File.ReadAllBytesAsync(directory.File("plain")));
        Assert.Equal(plain, Decrypt(await File.ReadAllBytesAsync(directory.File("theirs"))));
    }

    [Fact]
    public void Every_changed_byte_and_every_cut_is_refused()
    {
        var file = Encrypt(new byte[20], Key.Recipient);
        for (var i = 0; i < file.Length; i++)
        {
            var changed = file.ToArray();
            changed[i] ^= 1;
            Assert.Throws<AgeException>(() => Decrypt(changed));
            Assert.Throws<AgeException>(() => Decrypt(file[..i]));
        }

        var twoChunks = Encrypt(new byte[Chunk + 1], Key.Recipient);
        Assert.Throws<AgeException>(() => Decrypt(twoChunks[..^17]));
        Assert.Throws<AgeException>(() => Decrypt([.. twoChunks, 0]));
    }

    [Fact]
    public void Errors_about_keys_do_not_repeat_them()
    {
        var secret = Key.Reveal();
        Assert.DoesNotContain(
            secret[16..], Assert.Throws<BackupException>(() => AgeRecipient.Parse(secret)).Message, StringComparison.Ordinal);
        Assert.Equal(
            "line 2 of f is not a secret key of age, which begins with AGE-SECRET-KEY-1",
            Assert.Throws<BackupException>(() => AgeIdentity.ParseFile("f", $"# x\r\n{secret[..^1]}\r\n")).Message);
        Assert.Throws<BackupException>(() => AgeRecipient.Parse($"{Key.Recipient}"[..^1]));
        Assert.Equal(secret, Assert.Single(AgeIdentity.ParseFile("f", $"# x\r\n\r\n {secret} \r\n")).Reveal());
    }

    private static byte[] Encrypt(byte[] plain, params AgeRecipient[] recipients)
    {
        using var file = new MemoryStream();
        using (var writer = new AgeWriter(file, recipients))
        {
            writer.Write(plain);
        }

        return file.ToArray();
    }

    private static byte[] Decrypt(byte[] file)
    {
        using var source = new MemoryStream(file);
        using var reader = AgeReader.Open(source, [Key]);
        using var plain = new MemoryStream();
        reader.CopyTo(plain);
        return plain.ToArray();
    }
}
