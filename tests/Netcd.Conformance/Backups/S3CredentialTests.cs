using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Backups;

/// <summary>The SDK loads some sources of credentials by name, which a native program can lack.</summary>
public sealed class S3CredentialTests
{
    private const string Role = "arn:aws:iam::123456789012:role/backup";

    [Theory]
    [InlineData("web identity", "ASSUMED")]
    [InlineData("role", "ASSUMED")]
    [InlineData("keys", "STORED")]
    [InlineData("process", "PRINTED")]
    public async Task Requests_are_signed_with_the_usual_credentials(string source, string key)
    {
        using var home = new TemporaryDirectory();
        var url = $"http://127.0.0.1:{FreePorts.Take()}";
        Directory.CreateDirectory(home.File(".aws"));
        await File.WriteAllTextAsync(home.File("token"), "a-token");
        await File.WriteAllTextAsync(home.File("printed"), """{"Version":1,"AccessKeyId":"PRINTED","SecretAccessKey":"s"}""");
        await File.WriteAllTextAsync(home.File(".aws/credentials"), "[keys]\naws_access_key_id=STORED\naws_secret_access_key=s\n");
        await File.WriteAllTextAsync(
            home.File(".aws/config"),
            $"[profile role]\nrole_arn={Role}\nsource_profile=keys\n[profile process]\ncredential_process=cat {home.File("printed")}\n");
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["HOME"] = home.Path,
            ["AWS_ENDPOINT_URL"] = url,
            ["AWS_REGION"] = "eu-west-1",
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            ["NO_PROXY"] = "127.0.0.1",
            [source == "web identity" ? "AWS_ROLE_ARN" : "AWS_PROFILE"] = source == "web identity" ? Role : source,
            ["AWS_WEB_IDENTITY_TOKEN_FILE"] = source == "web identity" ? home.File("token") : "",
        };
        using var server = new HttpListener { Prefixes = { url + "/" } };
        server.Start();
        ConcurrentQueue<string> signatures = [];
        var serving = ServeAsync(server, signatures);
        var place = new BackupPlace("s3://bucket/prefix", environment);
        ProcessResult[] runs = [await place.CtlAsync("backup", "list"), await place.UtlAsync("get", "k")];
        server.Close();
        await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.All(runs, static run => Assert.True(run.Error.Contains("no continuous backup", StringComparison.Ordinal), run.Error));
        Assert.NotEmpty(signatures);
        Assert.All(signatures, one => Assert.Matches($"Credential={key}/[0-9]+/eu-west-1/s3/", one));
    }

    // Grants every role, and shows an empty bucket.
    private static async Task ServeAsync(HttpListener server, ConcurrentQueue<string> signatures)
    {
        while (true)
        {
            var call = await server.GetContextAsync();
            using var body = new StreamReader(call.Request.InputStream);
            var action = System.Web.HttpUtility.ParseQueryString(await body.ReadToEndAsync())["Action"];
            if (action is null)
            {
                signatures.Enqueue(call.Request.Headers["Authorization"] ?? "");
            }

            var answer = action is null ? "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>" : $"""
                <{action}Response><{action}Result><Credentials><AccessKeyId>ASSUMED</AccessKeyId>
                <SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
                <Expiration>{DateTime.UtcNow.AddHours(1):s}Z</Expiration></Credentials></{action}Result></{action}Response>
                """;
            call.Response.Close(Encoding.UTF8.GetBytes(answer), willBlock: false);
        }
    }
}
