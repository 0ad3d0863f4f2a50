using Netcd.Ctl.Tests.Support;
using Netcd.Recording.Observing;
using Netcd.TestKit;

namespace Netcd.Ctl.Tests.Commands;

/// <summary>No part of a password in an endpoint is printed or saved, whatever characters it has.</summary>
public sealed class EndpointPasswordTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("tulip/daisy")]
    [InlineData("tulip@daisy/tulip")]
    [InlineData("tulip#daisy?tulip")]
    [InlineData("tulip,daisy,tulip")]
    [InlineData("tulip:daisy%zz=")]
    public async Task A_password_is_neither_printed_nor_saved(string password)
    {
        // The scheme is not valid, so nothing is dialed.
        var (endpoints, file) = ($"--endpoints=ftp://root:{password}@127.0.0.1:1", _directory.File("saved"));
        var doctor = await CtlProcess.RunAsync("", "doctor", endpoints, $"--save={file}");
        var health = await CtlProcess.RunAsync("", "endpoint", "health", endpoints);

        Assert.All(
            [doctor.Output + doctor.Error, await File.ReadAllTextAsync(file), health.Output + health.Error],
            static text =>
            {
                Assert.Contains("ftp://", text, StringComparison.Ordinal);
                Assert.DoesNotMatch("tulip|daisy", text);
            });
    }

    [Theory]
    [InlineData("get a --endpoints=ftp://root:tulip\"daisy@host:1", "ftp://***@host:1")]
    [InlineData("backup list --from=ftp://root:tulip/daisy@host/a", "ftp://***@host/a")]
    public async Task A_refusal_does_not_repeat_the_password(string line, string shown)
    {
        var (_, _, error) = await CtlProcess.RunAsync("", line.Split(' '));

        Assert.Contains(shown, error, StringComparison.Ordinal);
        Assert.DoesNotMatch("tulip|daisy", error);
    }

    [Theory]
    [InlineData("ftp://root:tulip/daisy@host/a", "ftp://***@host/a")]
    [InlineData("ftp://host/day=1/a@b", "ftp://host/day=1/a@b")]
    [InlineData("/none/day=1/a:b@c", "/none/day=1/a:b@c")]
    public async Task The_place_of_a_backup_loses_only_its_password(string place, string shown)
    {
        var seen = await BackupObserver.ObserveAsync(place, CancellationToken.None);

        Assert.Equal(shown, seen.Place);
        Assert.DoesNotMatch("tulip|daisy", seen.Failure?.Text ?? "");
    }
}
