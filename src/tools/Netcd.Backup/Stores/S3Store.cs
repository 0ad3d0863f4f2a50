using Amazon.S3;
using Amazon.S3.Model;
using Netcd.Backup.Format;

namespace Netcd.Backup.Stores;

/// <summary>A backup under a prefix of an S3 bucket.</summary>
internal sealed class S3Store : IBackupStore
{
    private readonly S3Calls _calls;
    private readonly string _bucket;
    private readonly string _prefix;
    private S3Lock? _lock;

    internal S3Store(string location, string bucket, string prefix, Func<S3Settings> settings, TimeProvider time)
    {
        Location = location;
        _calls = new S3Calls(location, settings, time);
        _bucket = bucket;
        _prefix = prefix.Length == 0 ? "" : prefix + "/";
    }

    public string Location { get; }

    public bool HasCostlyWrites => true;

    // S3 takes 10,000 parts, so this allows files of 640 GB.
    internal long PartBytes { get; init; } = 64L << 20;

    /// <summary>Makes no call yet. The interface as its type keeps the SDK unloaded for other stores.</summary>
    public static IBackupStore Open(string location, string bucket, string prefix) => new S3Store(
        location, bucket, prefix, static () => S3Settings.Read(Environment.GetEnvironmentVariable),
        TimeProvider.System);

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

    public async Task<Stream> OpenAsync(string name, CancellationToken cancellation)
    {
        var first = await _calls.RetryAsync(() => GetAsync(null), cancellation);
        return new S3Download(_calls, $"{Location}/{name}", first, GetAsync, cancellation)
        {
            IsConstant = name != BackupHead.FileName,
        };

        Task<GetObjectResponse> GetAsync(ByteRange? range) => _calls.OnceAsync(
            name,
            0,
            (s3, limit) => s3.GetObjectAsync(
                new GetObjectRequest { BucketName = _bucket, Key = _prefix + name, ByteRange = range }, limit),
            cancellation);
    }

    public async Task PutAsync(string name, Stream content, CancellationToken cancellation)
    {
        if (content.Length > PartBytes)
        {
            await PutPartsAsync(name, content, cancellation);
            return;
        }

        if (name == BackupHead.FileName && _lock is not null)
        {
            var head = new byte[content.Length];
            content.Position = 0;
            await content.ReadExactlyAsync(head, cancellation);
            _lock.NoteHead(head);
        }

        var md5 = S3Calls.Md5Of(content, 0, content.Length);
        await ChangeAsync(name, () => _calls.UploadAsync(name, content.Length, md5, Put, cancellation), cancellation);

        Task<PutObjectResponse> Put(IAmazonS3 s3, string? digest, CancellationToken limit)
        {
            content.Position = 0;
            return s3.PutObjectAsync(
                new PutObjectRequest
                {
                    BucketName = _bucket,
                    Key = _prefix + name,
                    InputStream = content,
                    MD5Digest = digest,
                    AutoCloseStream = false,
                    UseChunkEncoding = false,
                },
                limit);
        }
    }

    // Without a version ID, a versioned bucket only hides the object. Object Lock allows that.
    public Task DeleteAsync(string name, CancellationToken cancellation) => ChangeAsync(
        name,
        () => _calls.OnceAsync(
            name, 0, (s3, limit) => s3.DeleteObjectAsync(_bucket, _prefix + name, limit), cancellation),
        cancellation);

    public async Task<IWriterLock> LockAsync(string holder, CancellationToken cancellation)
    {
        _calls.IsWriter = true;
        var files = new S3LockFiles(_calls, _bucket, _prefix);
        _lock = await S3Lock.TakeAsync(_calls, files, Location, holder, cancellation);
        await AbortUploadsAsync(cancellation);
        return _lock;
    }

    public void Dispose() => _calls.Dispose();

    // A late head does no harm: a restore works without it, and the next writer replaces it. So it needs no renewal.
    private Task<T> ChangeAsync<T>(string name, Func<Task<T>> change, CancellationToken cancellation) =>
        _calls.RetryAsync(
            async () =>
            {
                if (_lock is { } held)
                {
                    await (name == BackupHead.FileName ? held.LookAsync(cancellation) : held.ExtendAsync(cancellation));
                }

                return await change();
            },
            cancellation);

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
                var number = whole.PartETags.Count + 1;
                var sent = await PutPartAsync(name, upload.UploadId, number, content, cancellation);
                whole.PartETags.Add(new PartETag(number, sent.ETag));
            }

            await ChangeAsync(
                name,
                () => _calls.OnceAsync(
                    name, PartBytes, (s3, limit) => s3.CompleteMultipartUploadAsync(whole, limit), cancellation),
                cancellation);
        }
        catch (IOException)
        {
            // MinIO does not list uploads by a prefix, so this one is named.
            Task aborting = _calls.OnceAsync(
                name, 0, (s3, limit) => s3.AbortMultipartUploadAsync(_bucket, key, upload.UploadId, limit),
                cancellation);
            await aborting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await AbortUploadsAsync(cancellation);
            throw;
        }
    }

    private Task<UploadPartResponse> PutPartAsync(
        string name, string uploadId, int number, Stream content, CancellationToken cancellation)
    {
        var offset = (number - 1) * PartBytes;
        var bytes = Math.Min(PartBytes, content.Length - offset);
        var md5 = S3Calls.Md5Of(content, offset, bytes);
        return _calls.RetryAsync(() => _calls.UploadAsync(name, bytes, md5, Put, cancellation), cancellation);

        Task<UploadPartResponse> Put(IAmazonS3 s3, string? digest, CancellationToken limit)
        {
            content.Position = offset;
            return s3.UploadPartAsync(
                new UploadPartRequest
                {
                    BucketName = _bucket,
                    Key = _prefix + name,
                    UploadId = uploadId,
                    PartNumber = number,
                    PartSize = bytes,
                    InputStream = content,
                    MD5Digest = digest,
                    UseChunkEncoding = false,
                },
                limit);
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
