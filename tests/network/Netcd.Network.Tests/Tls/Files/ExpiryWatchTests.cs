using Netcd.Tls.Files;
using Netcd.Tls.Tests.Support;

namespace Netcd.Tls.Tests.Files;

public sealed class ExpiryWatchTests : IDisposable
{
    private readonly TlsFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(-335, 30.01)] // Thirty days before the end.
    [InlineData(-7.9, 2.01)]  // With the last fifth of a short life.
    public void A_warning_comes_before_the_end_and_then_daily_until_the_certificate_is_renewed(double first, double last)
    {
        _files.Write("server", new Party("server", _files.Root) { Days = (first, last) });
        using var watch = new ExpiryWatch([_files.Serve().Files, null, _files.Serve().Files], _files.Time, _files.Lines);
        Assert.Empty(_files.Lines);

        Pass(hours: 23);
        Assert.Matches($"^a certificate expires at .*Z; renew it file={_files.At("server.crt")} subject=CN=server ", Assert.Single(_files.Lines));
        Pass(hours: 23);
        Assert.Single(_files.Lines);
        Pass(hours: 1);
        Assert.Equal(2, _files.Lines.Count);

        _files.Write("server", _files.Leaf("renewed"));
        Pass(hours: 48);
        Assert.Equal(2, _files.Lines.Count);
        Assert.Equal(["renewed", "root"], watch.Certificates().Select(used => used.Certificate.CommonName));
    }

    [Fact]
    public void A_CA_is_reported_unless_its_file_has_its_renewal()
    {
        var renewedSince = new Party("root", null, X509Parts.Ca) { Key = _files.Root.Key, Days = (-99, -1) };
        _files.Write("ca", renewedSince, _files.Root, new Party("old", null, X509Parts.Ca) { Days = (-99, -1) });

        using var watch = new ExpiryWatch([_files.Serve().Files], _files.Time, _files.Lines);

        Assert.Matches("^a certificate authority expired at .* subject=CN=old ", Assert.Single(_files.Lines));
    }

    [Fact]
    public void A_cross_signed_CA_is_reported_although_its_own_form_lasts()
    {
        var crossSigned = new Party("root", new Party("old"), X509Parts.Ca) { Key = _files.Root.Key, Days = (-99, 1), Serial = 7 };
        _files.Write("server", _files.Leaf("server"), crossSigned, _files.Root);

        using var watch = new ExpiryWatch([_files.Serve().Files], _files.Time, _files.Lines);

        Assert.Matches("^a certificate authority expires at .* serial-number=07 ", Assert.Single(_files.Lines));
    }

    private void Pass(int hours)
    {
        _files.Time.Suspend(TimeSpan.FromHours(hours));
        _files.Time.Advance(TimeSpan.Zero);
    }
}
