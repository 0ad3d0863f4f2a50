using System.Diagnostics.CodeAnalysis;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.S3;
using Amazon.S3.Internal;
using Amazon.SecurityToken;

namespace Netcd.Backup.Stores;

/// <summary>
/// The SDK's client, which repeats a request only to correct its region, time or credentials. Outages are left to
/// <see cref="S3Calls"/>, because a writer must confirm its lock before each attempt.
/// </summary>
internal sealed class S3Client : AmazonS3Client
{
    private S3Client(AmazonS3Config config)
        : base(config)
    {
    }

    private S3Client(AWSCredentials credentials, AmazonS3Config config)
        : base(credentials, config)
    {
    }

    // To assume a role, the SDK creates these types by name. A native program has them only if they are named here.
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceClient))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceConfig))]
    internal static S3Client Create(S3Settings settings, bool needsVirtualHost) => settings.Credentials is { } keys
        ? new S3Client(keys, settings.Configure(needsVirtualHost))
        : new S3Client(settings.Configure(needsVirtualHost));

    protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
    {
        base.CustomizeRuntimePipeline(pipeline);
        pipeline.ReplaceHandler<RetryHandler>(new RetryHandler(new Corrections(Config)));
    }

    private sealed class Corrections(IClientConfig config) : AmazonS3StandardRetryPolicy(config)
    {
        public override Task<bool> RetryForExceptionAsync(IExecutionContext executionContext, Exception exception) =>
            exception is AmazonServiceException answer && S3Calls.IsRefusal(answer)
                ? base.RetryForExceptionAsync(executionContext, exception)
                : Task.FromResult(false);
    }
}
