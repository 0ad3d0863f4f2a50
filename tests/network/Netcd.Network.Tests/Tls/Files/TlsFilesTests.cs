using System.Security.Authentication;
using Netcd.Tls.Files;
using Netcd.Tls.Tests.Support;

namespace Netcd.Tls.Tests.Files;

public sealed class TlsFilesTests : IDisposable
{
    private readonly TlsFolder _files = new();

    public void Dispose() => _files.Dispose();

    // RSA 1024 is too small only from OpenSSL's security level 2 on, and RSA 512 at every level but 0.
    [Theory]
    [InlineData("RSA 512",   "the key is too small (RSA with 512 bits)")]
    [InlineData("secp224r1", "cannot be used in a handshake")]
    public void A_pair_that_fails_a_handshake_is_refused_at_the_start_and_never_replaces_a_working_one(string key, string reason)
    {
        var server = _files.Serve();
        var working = _files.Shake(server).Sent;

        _files.Write("server", _files.Leaf("server", key));

        var message = Assert.Throws<TlsConfigurationException>(() => _files.Serve()).Message;
        Assert.Contains(reason, message);
        Assert.Contains(_files.At("server.key"), message);
        Assert.Equal(working, _files.Shake(server).Sent);
        Assert.Null(_files.Shake(server).Refusal);
        Assert.Contains(reason, Assert.Single(_files.Lines));
    }

    [Fact]
    public void A_key_that_suits_no_cipher_suite_is_refused_at_the_start()
    {
        var options = _files.Server with { CipherSuites = ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"] };

        Assert.Null(_files.Shake(_files.Serve(options)).Refusal);
        Assert.Contains("suits none of the cipher suites", Assert.Throws<TlsConfigurationException>(
            () => _files.Serve(options with { MaxVersion = SslProtocols.Tls12 })).Message);
    }

    [Fact]
    public void A_removed_CA_is_distrusted_although_the_pair_is_damaged()
    {
        var server = _files.Serve();
        Assert.Null(_files.Shake(server).Refusal);

        File.WriteAllText(_files.At("server.key"), "");
        _files.Write("ca", new Party("next", null, X509Parts.Ca));

        Assert.EndsWith("unknown authority", _files.Shake(server).Refusal);
    }

    // The sizes lie around that of the pieces in which the file is compared.
    [Fact]
    public void A_change_is_noticed_exactly_if_the_contents_differ()
    {
        var random = new Random(31);
        var file = new PolledFile(_files.At("file"));
        int[] sizes = [0, 1, 65_535, 65_536, 65_537, 131_072, 140_000];
        byte[]? known = null;
        for (var step = 0; step < 200; step++)
        {
            var contents = new byte[known is not null && step % 2 == 0 ? known.Length : sizes[random.Next(sizes.Length)]];
            if (contents.Length > 0 && random.Next(3) == 0)
            {
                contents[random.Next(2) == 0 ? ^1 : random.Next(contents.Length)] = 1;
            }

            File.WriteAllBytes(file.Path, contents);
            File.SetLastWriteTimeUtc(file.Path, DateTime.UnixEpoch);

            Assert.Equal(known is null || !contents.AsSpan().SequenceEqual(known), file.Refresh());
            Assert.True(contents.AsSpan().SequenceEqual(file.Contents));
            known = contents;
        }
    }

    [Theory]
    [InlineData("cert.pem", 0)]
    [InlineData("key.pem",  0)]
    [InlineData("key.pem",  100)]
    public void A_self_signed_pair_is_made_anew_if_a_file_is_empty_or_cut_off(string name, int length)
    {
        var (certificate, key) = Ensure();
        File.WriteAllBytes(_files.At(name), File.ReadAllBytes(_files.At(name))[..length]);

        Ensure();

        Assert.Null(_files.Shake(_files.Serve(_files.Server with { CertFile = certificate, KeyFile = key })).Refusal);

        (string, string) Ensure() => SelfSignedCertificate.Ensure(_files.At(""), ["localhost:1"], 1, false, _files.Time, _files.Lines);
    }
}
