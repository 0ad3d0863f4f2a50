using Amazon.S3.Model;

namespace Netcd.Backup.Stores;

/// <summary>The body of an object. A read that stalls or is canceled ends, because the connection is closed.</summary>
internal sealed class S3Download : ForwardStream
{
    private static readonly TimeSpan Silence = TimeSpan.FromMinutes(1);

    private readonly string _url;
    private readonly GetObjectResponse _response;
    private readonly Stream _body;
    private readonly CancellationToken _cancellation;
    private readonly CancellationTokenSource _limit;

    internal S3Download(string url, GetObjectResponse response, CancellationToken cancellation)
    {
        _url = url;
        _response = response;
        _body = response.ResponseStream;
        _cancellation = cancellation;
        _limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        _limit.Token.Register(response.Dispose);
    }

    public override bool CanRead => true;

    public override int Read(Span<byte> buffer)
    {
        _limit.CancelAfter(Silence);
        try
        {
            var count = _body.Read(buffer);
            _limit.Token.ThrowIfCancellationRequested();
            _limit.CancelAfter(Timeout.InfiniteTimeSpan);
            return count;
        }
        catch (Exception problem) when (problem is IOException or ObjectDisposedException or OperationCanceledException
            or Amazon.Runtime.AmazonClientException or HttpRequestException)
        {
            _cancellation.ThrowIfCancellationRequested();
            throw new StoreAwayException($"{_url}: the download broke off ({problem.Message})", problem);
        }
    }

    protected override void Dispose(bool disposing)
    {
        _limit.Dispose();
        _body.Dispose();
        _response.Dispose();
        base.Dispose(disposing);
    }
}
