using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using System.Xml;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.SecurityToken;

namespace Netcd.Backup.Stores;

/// <summary>Sets up AWS's SDK, limits the time of its calls, and translates its errors.</summary>
internal sealed class S3Calls(string location) : IDisposable
{
    private const string UsualRegion = "us-east-1";

    // A call may take this long, and one more second for each 100 kB.
    private const int BytesPerSecondMin = 100_000;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private readonly Lazy<AmazonS3Client> _client = new(CreateClient, LazyThreadSafetyMode.PublicationOnly);

    /// <summary>The server's answer, if it caused an error of <see cref="RunAsync"/>.</summary>
    internal static HttpStatusCode? StatusOf(IOException problem) =>
        (problem.InnerException as AmazonServiceException)?.StatusCode;

    /// <param name="name">The file, for messages; empty for the whole backup.</param>
    /// <param name="bytes">How much the call sends.</param>
    /// <param name="call">The call.</param>
    /// <param name="cancellation">Stops the call.</param>
    /// <exception cref="IOException">The call failed.</exception>
    internal async Task<T> RunAsync<T>(
        string name, long bytes, Func<IAmazonS3, CancellationToken, Task<T>> call, CancellationToken cancellation)
    {
        var subject = name.Length == 0 ? location : $"{location.TrimEnd('/')}/{name}";
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Timeout + TimeSpan.FromSeconds(bytes / BytesPerSecondMin));
        try
        {
            return await call(_client.Value, limit.Token);
        }
        catch (Exception problem) when (problem is OperationCanceledException or TimeoutException)
        {
            cancellation.ThrowIfCancellationRequested();
            throw new StoreAwayException($"{subject}: the server did not answer in time", problem);
        }
        catch (AmazonServiceException problem) when ((int)problem.StatusCode is >= 300 and < 500 or 501
            && problem.StatusCode is not (HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests))
        {
            throw problem.ErrorCode == "NoSuchKey"
                ? new FileNotFoundException($"{subject} does not exist", problem)
                : new IOException($"{subject}: {problem.Message} ({problem.ErrorCode})", problem);
        }
        catch (Exception problem) when (problem is AmazonServiceException or HttpRequestException or IOException
            or SocketException)
        {
            throw new StoreAwayException($"{subject}: {problem.GetBaseException().Message}", problem);
        }
        catch (Exception problem) when (problem is AmazonClientException or XmlException or UriFormatException
            or ArgumentException or InvalidOperationException)
        {
            throw new IOException($"{subject}: {problem.Message.ReplaceLineEndings(" ")}", problem);
        }
    }

    public void Dispose()
    {
        if (_client.IsValueCreated)
        {
            _client.Value.Dispose();
        }
    }

    // To assume a role, the SDK creates these types by name. A native program has them only if they are named here.
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceClient))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceConfig))]
    private static AmazonS3Client CreateClient()
    {
        // Many other S3 servers reject the newer checksums. The files have their own.
        var config = new AmazonS3Config
        {
            MaxErrorRetry = 1,
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        var region = Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION");
        if (config.ServiceURL is { Length: > 0 } own)
        {
            // Such a server rarely has a DNS name for each bucket, or a region.
            config.ServiceURL = own;
            config.ForcePathStyle = true;
            config.AuthenticationRegion = region ?? UsualRegion;
        }
        else if (region is not null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        }

        return new AmazonS3Client(config);
    }

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
