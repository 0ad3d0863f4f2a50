using Netcd.TestKit;
using Netcd.Tls.Tests.Support;
using Netcd.Tls.Trust;

namespace Netcd.Tls.Tests.Trust;

public sealed class SystemAuthoritiesTests
{
    [Fact]
    public void The_bundle_and_the_folders_count_and_a_bad_certificate_hides_no_other()
    {
        using var bundle = new TemporaryDirectory();
        using var folder = new TemporaryDirectory();
        var (first, second) = (new Party("first"), new Party("second"));
        File.WriteAllText(bundle.File("all"), new Party("odd") { Key = PartyKey.Of("secp256k1") }.Pem + first.Pem);
        File.WriteAllText(folder.File("two"), first.Pem + second.Pem);
        File.CreateSymbolicLink(folder.File("dangling"), "/nowhere/x");

        var pool = SystemAuthorities.Read(bundle.File("all"), $"/nowhere::{folder.Path}");

        Assert.Equal(["first", "second"], pool.All.Select(one => one.CommonName));
    }
}
