using Amazon.S3.Model;
using Netcd.Backup.Format;

namespace Netcd.Backup.Stores;

/// <summary>A backup under a prefix of an S3 bucket.</summary>
internal sealed class S3Store : IBackupStore
{
    // S3 takes 10,000 parts, so this allows files of 640 GB.
    private const long PartBytes = 64L << 20;

    private readonly S3Calls _calls;
    private readonly string _bucket;
    private readonly string _prefix;

    private S3Store(string location, string bucket, string prefix)
    {
        Location = location;
        _calls = new S3Calls(location);
        _bucket = bucket;
        _prefix = prefix.Length == 0 ? "" : prefix + "/";
    }

    public string Location { get; }

    /// <summary>Makes no call yet. The interface as its type keeps the SDK unloaded for other stores.</summary>
    public static IBackupStore Open(string location, string bucket, string prefix) =>
        new S3Store(location, bucket, prefix);

    public async Task<IReadOnlyList<StoredFile>> ListAsync(CancellationToken cancellation)
    {
        List<StoredFile> files = [];
        await ListAsync(BackupHead.FileName, files, cancellation);
        await ListAsync(FileNames.Folder, files, cancellation);
        return files;
    }

    // A list tells a missing file from a missing bucket or permission, which the answer to HEAD does not.
    public async Task<long?> LengthAsync(string name, CancellationToken cancellation)
    {
        List<StoredFile> files = [];
        await ListAsync(name, files, cancellation);
        return files.Where(file => file.Name == name).Select(static file => (long?)file.Bytes).FirstOrDefault();
    }

    public async Task<Stream> OpenAsync(string name, CancellationToken cancellation) => new S3Download(
        $"{Location}/{name}",
        await _calls.RunAsync(name, 0, (s3, limit) => s3.GetObjectAsync(_bucket, _prefix + name, limit), cancellation),
        cancellation);

    public Task PutAsync(string name, Stream content, CancellationToken cancellation)
    {
        content.Position = 0;
        var request = new PutObjectRequest
        {
            BucketName = _bucket,
            Key = _prefix + name,
            InputStream = content,
            AutoCloseStream = false,
            UseChunkEncoding = false,
        };
        return content.Length > PartBytes
            ? PutPartsAsync(name, content, cancellation)
            : _calls.RunAsync(name, content.Length, (s3, limit) => s3.PutObjectAsync(request, limit), cancellation);
    }

    public Task DeleteAsync(string name, CancellationToken cancellation) =>
        _calls.RunAsync(name, 0, (s3, limit) => s3.DeleteObjectAsync(_bucket, _prefix + name, limit), cancellation);

    public async Task<IWriterLock> LockAsync(string holder, CancellationToken cancellation)
    {
        var taken = await S3Lock.TakeAsync(_calls, Location, _bucket, _prefix + FileNames.Lock, holder, cancellation);
        await AbortUploadsAsync(cancellation);
        return taken;
    }

    public void Dispose() => _calls.Dispose();

    // The rest of the bucket may be large, so only names of the backup are requested.
    private async Task ListAsync(string start, List<StoredFile> files, CancellationToken cancellation)
    {
        var request = new ListObjectsV2Request { BucketName = _bucket, Prefix = _prefix + start };
        do
        {
            var page = await _calls.RunAsync("", 0, (s3, limit) => s3.ListObjectsV2Async(request, limit), cancellation);
            files.AddRange(
                (page.S3Objects ?? []).Where(static one => !one.Key.EndsWith('/'))
                .Select(one => new StoredFile(one.Key[_prefix.Length..], one.Size ?? 0)));
            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (request.ContinuationToken is not null);
    }

    private async Task PutPartsAsync(string name, Stream content, CancellationToken cancellation)
    {
        var key = _prefix + name;
        var upload = await _calls.RunAsync(
            name, 0, (s3, limit) => s3.InitiateMultipartUploadAsync(_bucket, key, limit), cancellation);
        var whole = new CompleteMultipartUploadRequest
        {
            BucketName = _bucket,
            Key = key,
            UploadId = upload.UploadId,
            PartETags = [],
        };
        try
        {
            for (var offset = 0L; offset < content.Length; offset += PartBytes)
            {
                content.Position = offset;
                var part = new UploadPartRequest
                {
                    BucketName = _bucket,
                    Key = key,
                    UploadId = upload.UploadId,
                    PartNumber = whole.PartETags.Count + 1,
                    PartSize = Math.Min(PartBytes, content.Length - offset),
                    InputStream = content,
                    UseChunkEncoding = false,
                };
                var sent = await _calls.RunAsync(
                    name, PartBytes, (s3, limit) => s3.UploadPartAsync(part, limit), cancellation);
                whole.PartETags.Add(new PartETag(whole.PartETags.Count + 1, sent.ETag));
            }

            await _calls.RunAsync(
                name, PartBytes, (s3, limit) => s3.CompleteMultipartUploadAsync(whole, limit), cancellation);
        }
        catch (IOException)
        {
            await AbortUploadsAsync(cancellation);
            throw;
        }
    }

    // Parts of unfinished uploads are invisible, but they are paid for.
    private async Task AbortUploadsAsync(CancellationToken cancellation)
    {
        try
        {
            var open = await _calls.RunAsync(
                "", 0, (s3, limit) => s3.ListMultipartUploadsAsync(_bucket, _prefix + FileNames.Folder, limit),
                cancellation);
            foreach (var upload in open.MultipartUploads ?? [])
            {
                if (upload.Key.StartsWith(_prefix, StringComparison.Ordinal)
                    && FileNames.IsOurs(upload.Key[_prefix.Length..]))
                {
                    await _calls.RunAsync(
                        "", 0, (s3, limit) => s3.AbortMultipartUploadAsync(_bucket, upload.Key, upload.UploadId, limit),
                        cancellation);
                }
            }
        }
        catch (IOException)
        {
            // The backup is sound without this, and the next start tries again.
        }
    }
}
