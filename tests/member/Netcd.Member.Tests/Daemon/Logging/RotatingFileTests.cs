using System.IO.Compression;
using Netcd.Base.GoSyntax;
using Netcd.Daemon.Logging;
using Netcd.Disk;
using Netcd.TestKit;

namespace Netcd.Daemon.Tests.Logging;

public sealed class RotatingFileTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("netcd-log").FullName;

    private string Log => Path.Combine(_directory, "etcd.log");

    [Fact]
    public void A_full_file_is_renamed_and_old_ones_are_deleted()
    {
        var time = new ManualTime();
        using (var file = new RotatingFile(Log, new LogRotation { MaxSize = 1, MaxBackups = 2 }, time))
        {
            for (var i = 0; i < 5; i++)
            {
                file.Write(new byte[600 * 1024]);
                file.Write(new byte[600 * 1024]);
                time.Advance(TimeSpan.FromSeconds(1));
            }
        }

        var files = Directory.GetFiles(_directory).Select(Path.GetFileName).Order().ToList();
        Assert.Equal(3, files.Count);
        Assert.Matches(@"^etcd-\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}\.log$", files[0]);
        Assert.Equal("etcd.log", files[2]);
        Assert.All(files, name => Assert.Equal(600 * 1024, new FileInfo(Path.Combine(_directory, name!)).Length));
    }

    [Fact]
    public void A_device_is_never_renamed()
    {
        var device = Path.Combine(_directory, "device.log");
        File.CreateSymbolicLink(device, "/dev/null");
        using (var file = new RotatingFile(device, new LogRotation { MaxSize = 1 }, new ManualTime()))
        {
            file.Write(new byte[1024 * 1024]);
            file.Write(new byte[1024 * 1024]);
        }

        Assert.Equal([device], Directory.GetFiles(_directory));
    }

    [Fact]
    public void An_existing_file_is_appended_to_and_compressed_when_full()
    {
        File.WriteAllBytes(Log, new byte[1024 * 1024]);
        using (var file = new RotatingFile(Log, new LogRotation { MaxSize = 1, Compress = true }, new ManualTime()))
        {
            file.Write("line\n"u8);
        }

        Assert.Equal("line\n", File.ReadAllText(Log));
        var aside = Assert.Single(Directory.GetFiles(_directory, "*.log.gz"));
        using var content = new GZipStream(File.OpenRead(aside), CompressionMode.Decompress);
        using var bytes = new MemoryStream();
        content.CopyTo(bytes);
        Assert.Equal(1024 * 1024, bytes.Length);
    }

    [Fact]
    public void Files_over_the_maximum_age_are_deleted()
    {
        var time = new ManualTime();
        using (var file = new RotatingFile(Log, new LogRotation { MaxSize = 1, MaxAge = 1 }, time))
        {
            file.Write(new byte[1024 * 1024]);
            file.Write(new byte[1024 * 1024]);
            time.Advance(TimeSpan.FromDays(2));
            file.Write(new byte[1024 * 1024]);
        }

        Assert.Equal(2, Directory.GetFiles(_directory).Length);
    }

    [Fact]
    public void A_maximum_age_of_millions_of_years_keeps_all_files()
    {
        var time = new ManualTime();
        using (var file = new RotatingFile(Log, new LogRotation { MaxSize = 1, MaxAge = int.MaxValue }, time))
        {
            file.Write(new byte[1024 * 1024]);
            file.Write(new byte[1024 * 1024]);
        }

        Assert.Equal(2, Directory.GetFiles(_directory).Length);
    }

    [Fact]
    public void A_new_file_gets_the_mode_and_owner_of_the_previous_one()
    {
        const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupWrite;
        File.WriteAllBytes(Log, new byte[1024 * 1024]);
        File.SetUnixFileMode(Log, Mode);

        // Only root may change the owner of a file.
        var other = new FileOwner(12345, 23456);
        var owner = other.TryGive(Log) ? other : FileOwner.Of(Log);
        using (var file = new RotatingFile(Log, new LogRotation { MaxSize = 1, Compress = true }, new ManualTime()))
        {
            file.Write("line\n"u8);
        }

        Assert.All(Directory.GetFiles(_directory), path =>
            Assert.Equal((Mode, owner), (File.GetUnixFileMode(path), FileOwner.Of(path))));
        Assert.Equal(2, Directory.GetFiles(_directory).Length);
    }

    [Fact]
    public void An_interrupted_compression_is_repeated()
    {
        var aside = Path.Combine(_directory, "etcd-2026-11-27T13-00-00.000.log");
        File.WriteAllText(aside, "line\n");
        File.WriteAllBytes($"{aside}.gz", [0x1f, 0x8b]);
        new RotatingFile(Log, new LogRotation { Compress = true }, new ManualTime()).Dispose();
        Assert.False(File.Exists(aside));
        using var content = new StreamReader(new GZipStream(File.OpenRead($"{aside}.gz"), CompressionMode.Decompress));
        Assert.Equal("line\n", content.ReadToEnd());
    }

    [Fact]
    public void A_missing_directory_is_created()
    {
        var path = Path.Combine(_directory, "var", "log", "etcd.log");
        using (var file = new RotatingFile(path, new LogRotation(), new ManualTime()))
        {
            file.Write("line\n"u8);
        }

        Assert.Equal("line\n", File.ReadAllText(path));
    }

    [Fact]
    public void A_truncated_file_continues_at_its_beginning()
    {
        using var file = new RotatingFile(Log, new LogRotation(), new ManualTime());
        file.Write("one\n"u8);
        File.WriteAllBytes(Log, []);
        file.Write("two\n"u8);
        Assert.Equal("two\n", File.ReadAllText(Log));
    }

    [Fact]
    public void A_deleted_file_is_created_again()
    {
        using var file = new RotatingFile(Log, new LogRotation { MaxSize = 1 }, new ManualTime());
        file.Write(new byte[1024 * 1024]);
        File.Delete(Log);
        file.Write("one\n"u8);
        file.Write("two\n"u8);
        file.Flush();
        Assert.Equal("one\ntwo\n", File.ReadAllText(Log));
    }

    [Fact]
    public void Logging_continues_in_a_file_that_cannot_be_renamed()
    {
        // A directory already has the name that the file would get.
        Directory.CreateDirectory(Path.Combine(_directory, "etcd-1970-01-01T00-00-00.000.log"));
        using var file = new RotatingFile(Log, new LogRotation { MaxSize = 1 }, new ManualTime());
        file.Write(new byte[1024 * 1024]);
        file.Write("one\n"u8);
        file.Write("two\n"u8);
        file.Flush();
        Assert.EndsWith("one\ntwo\n", File.ReadAllText(Log), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"maxage": 1, "maxsize": "7"}""", "maxsize: expected a whole number, found \"7\"")]
    [InlineData("""{"compress": "yes"}""",           "compress: expected true or false, found \"yes\"")]
    public void An_invalid_value_in_the_configuration_is_reported(string json, string expected) =>
        Assert.Equal(
            $"improperly formatted log rotation config: {expected}",
            Assert.Throws<FlagValueException>(() => LogRotation.Parse(json)).Message);

    [Theory]
    [InlineData("""{"maxsize": 7, "MaxAge": 1, "maxbackups": 2, "localtime": true, "compress": true}""", true)]
    [InlineData("{}", true)]
    [InlineData("{", false)]
    [InlineData("""{"maxsize": "x"}""", false)]
    [InlineData("7", false)]
    public void Only_valid_configurations_are_accepted(string json, bool isGood)
    {
        if (isGood)
        {
            Assert.True(LogRotation.Parse(json).MaxBytes is 7 * 1024 * 1024 or 100 * 1024 * 1024);
        }
        else
        {
            var problem = Assert.Throws<FlagValueException>(() => LogRotation.Parse(json));
            Assert.StartsWith("improperly formatted log rotation config: ", problem.Message, StringComparison.Ordinal);
        }
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);
}
