using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Trust;

/// <summary>Tests renewals with <c>tools/make-certs</c>.</summary>
public sealed class MakeCertsTests
{
    private static readonly string MakeCerts = Path.Combine(Fixtures.RepositoryRoot, "tools/make-certs");

    // Five RSA keys take seconds, so each test unpacks the same first issue: a tar file in base 64.
    private static readonly Lazy<Task<ProcessResult>> FirstIssue = new(static () =>
        RunAsync("\"$0\" . node-1.example 10.0.0.11 fd00::1 > /dev/null; tar -c . | base64"));

    [Theory]
    [InlineData("cp peer.key ca.key", "", "ca.key belongs to no certificate in ca.crt")]
    [InlineData("rm ca.key", "", "ca.key is missing")]
    [InlineData("rm ca.crt", "", "ca.crt is missing")]
    [InlineData("rm ca.*", "", "server.crt exists, but ca.crt and ca.key do not")]
    [InlineData("ln -sf server.key peer.key", "", "two of the files are links")]
    [InlineData("ln -sf gone/key server.key", "", "cannot write beside")]
    [InlineData(": > peer.crt", "", "cannot read the hosts of peer.crt")]
    [InlineData("", "10.0.0.256", "openssl x509 failed")]
    public async Task A_failed_renewal_prints_the_reason_and_changes_no_file(string damage, string host, string reason)
    {
        var result = await RunAfterFirstIssueAsync($"""
            {damage}
            before=$(ls -A; grep -r . | sort)
            "$0" . {host} || echo status $?
            [ "$before" = "$(ls -A; grep -r . | sort)" ]
            """);
        Assert.Equal("status 1\n", result.Success);
        Assert.Contains(reason, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_renewal_keeps_the_CA_hosts_modes_and_links()
    {
        var result = await RunAfterFirstIssueAsync("""
            kept() { cat ca.*; stat -c '%N %a' *; openssl x509 -noout -subject -ext subjectAltName -in server.crt; }
            chmod 640 server.key
            mv server.crt linked
            ln -s linked server.crt
            before=$(kept) old=$(cat server.crt)
            "$0" . > /dev/null
            diff <(echo "$before") <(kept)
            [ "$old" != "$(cat server.crt)" ]
            openssl verify -CAfile ca.crt -verify_hostname node-1.example server.crt peer.crt
            """);
        Assert.Equal("server.crt: OK\npeer.crt: OK\n", result.Success);
    }

    [Theory]
    [InlineData("HUP INT TERM", "")]
    [InlineData("KILL", "|| (unset -f mv; \"$0\" . > /dev/null)")]
    public async Task Each_key_has_its_certificate_after_a_signal_between_two_renames(string signals, string repair)
    {
        var result = await RunAfterFirstIssueAsync($$"""
            mv() {
              command mv "$@"
              [[ ${*: -1} != */peer.key ]] || { echo signal >&3; for one in {{signals}}; do kill -$one $$; done; }
            }
            export -f mv
            "$0" . 3>&1 > /dev/null {{repair}}
            for key in *.key; do
              diff <(openssl pkey -in $key -pubout) <(openssl x509 -in ${key%.key}.crt -noout -pubkey)
            done
            """);
        Assert.Equal("signal\n", result.Success);
    }

    private static async Task<ProcessResult> RunAfterFirstIssueAsync(string script) =>
        await RunAsync($"base64 -d | tar -xp\n{script}", (await FirstIssue.Value).Success);

    private static async Task<ProcessResult> RunAsync(string script, string input = "")
    {
        Needs.Programs("openssl");
        using var directory = new TemporaryDirectory();
        return await ProcessRunner.RunAsync("bash", ["-ec", $"cd \"$1\"\n{script}", MakeCerts, directory.Path], input);
    }
}
