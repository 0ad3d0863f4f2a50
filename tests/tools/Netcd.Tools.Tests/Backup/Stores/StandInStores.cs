using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Netcd.Backup.Stores;
using Netcd.TestKit;

namespace Netcd.Backup.Tests.Stores;

/// <summary>Opens stores with made-up keys. The stand-in is their proxy, so no request can leave loopback.</summary>
internal static class StandInStores
{
    static StandInStores() => Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");

    public static IBackupStore Open(this S3StandIn server, TimeProvider? time = null, S3Settings? settings = null)
    {
        var own = (settings ?? new()) with
        {
            Credentials = new BasicAWSCredentials("made-up", "made-up"),
            NewConfig = () =>
            {
                var config = new AmazonS3Config { ServiceURL = "http://s3.invalid" };
                config.SetWebProxy(new WebProxy(server.Url));
                return config;
            },
        };
        return new S3Store("s3://bucket", S3StandIn.Bucket, "", () => own, time ?? new FastTime()) { PartBytes = 100_000 };
    }

    public static async Task PutAsync(this IBackupStore store, string name, byte[] content)
    {
        using var stream = new MemoryStream(content);
        await store.PutAsync(name, stream, TestTimeout.Token());
    }

    public static async Task<byte[]> ReadAsync(this IBackupStore store, string name) =>
        (await store.ReadAsync(new StoredFile(name, 0), 1 << 20, TestTimeout.Token())).ToArray();

    public static int Writes(this S3StandIn server, string key) =>
        server.Log.Count(one => one is ({ Method: "PUT" }, 200) && one.Request.Key == key);

    public static S3Rule RuleOf(string server) => server switch
    {
        "usual" => static (request, serve) => serve(request),
        "Ceph" => S3Rules.Ceph,
        "Object Lock" => S3Rules.ObjectLock,
        "no Content-MD5" => S3Rules.RefusesInPuts(501, "Content-MD5"),
        "no conditions" => S3Rules.RefusesInPuts(501, "If-Match", "If-None-Match"),
        "no If-Match" => S3Rules.RefusesInPuts(400, "If-Match"),
        "ignored conditions" => S3Rules.Ignores("If-Match", "If-None-Match"),
        "no ETag" => static (request, serve) => serve(request) with { Headers = "" },
        "ignored ranges" => S3Rules.Ignores("Range"),
        _ => throw new ArgumentOutOfRangeException(nameof(server)),
    };
}
