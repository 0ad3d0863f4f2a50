using System.Net;
using System.Text;
using Amazon.S3.Model;
using Netcd.Backup.Format;

namespace Netcd.Backup.Stores;

/// <summary>
/// Reads and writes the small objects of <see cref="S3Lock"/>, and learns which conditions the server accepts. Each
/// call is one attempt. Writes must not overlap.
/// </summary>
internal sealed class S3LockFiles(S3Calls calls, string bucket, string prefix)
{
    private const int ContentCharsMax = 1 << 16;

    private Condition _create = Condition.Quoted;
    private Condition _replace = Condition.Quoted;

    // In the order in which they are tried. Ceph 16 takes only the second, and Backblaze B2 only the third.
    private enum Condition
    {
        Quoted,
        Unquoted,
        None,
    }

    /// <summary>Whether the server is known to refuse or ignore a condition.</summary>
    internal bool IsUnconditional { get; private set; }

    /// <summary>Returns null if there is no such object.</summary>
    internal async Task<Content?> ReadAsync(string name, CancellationToken cancellation)
    {
        try
        {
            return await calls.OnceAsync(
                name,
                0,
                async (s3, limit) =>
                {
                    using var response = await s3.GetObjectAsync(bucket, prefix + name, limit);
                    using var reader = new StreamReader(response.ResponseStream);
                    var text = new char[Math.Clamp(response.ContentLength, 1024, ContentCharsMax)];
                    return new Content(new string(text, 0, await reader.ReadBlockAsync(text, limit)), response.ETag);
                },
                cancellation);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    internal Task<PutObjectResponse> WriteAsync(string name, string text, CancellationToken cancellation) =>
        PutAsync(name, text, null, Condition.None, cancellation);

    internal Task DeleteAsync(string name, CancellationToken cancellation) =>
        calls.OnceAsync(name, 0, (s3, limit) => s3.DeleteObjectAsync(bucket, prefix + name, limit), cancellation);

    /// <summary>Writes the lock unless it differs from the expected one, as far as the server can tell.</summary>
    internal async Task<bool> TryReplaceAsync(Content? expected, string text, CancellationToken cancellation)
    {
        for (var form = expected is null ? _create : _replace; ; form = expected is null ? Condition.None : form + 1)
        {
            try
            {
                await PutAsync(FileNames.Lock, text, expected, form, cancellation);
                (_create, _replace) = expected is null ? (form, _replace) : (_create, form);
                IsUnconditional |= form == Condition.None;
                return true;
            }
            catch (IOException problem) when (form != Condition.None && IsAboutCondition(problem))
            {
                // If the condition holds, then the server has refused its form.
                if (S3Calls.StatusOf(problem) == HttpStatusCode.Conflict
                    || await ReadAsync(FileNames.Lock, cancellation) != expected)
                {
                    return false;
                }
            }
        }
    }

    /// <summary>Repeats a write whose condition is now false, and returns whether the server ignores that.</summary>
    internal async Task<bool> ProbeAsync(Content? replaced, string text, CancellationToken cancellation)
    {
        try
        {
            if (!IsUnconditional)
            {
                await PutAsync(FileNames.Lock, text, replaced, replaced is null ? _create : _replace, cancellation);
                IsUnconditional = true;
            }
        }
        catch (IOException problem) when (IsAboutCondition(problem))
        {
            // The server has checked the condition.
        }

        return IsUnconditional;
    }

    private static bool IsAboutCondition(IOException problem) => problem is FileNotFoundException
        || (problem is not StoreAwayException && S3Calls.StatusOf(problem) is HttpStatusCode.PreconditionFailed
            or HttpStatusCode.Conflict or HttpStatusCode.NotImplemented or HttpStatusCode.BadRequest);

    private async Task<PutObjectResponse> PutAsync(
        string name, string text, Content? expected, Condition form, CancellationToken cancellation)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        using var content = new MemoryStream(bytes);
        return await calls.UploadAsync(
            name,
            0,
            S3Calls.Md5Of(content, 0, bytes.Length),
            (s3, md5, limit) => s3.PutObjectAsync(
                new PutObjectRequest
                {
                    BucketName = bucket,
                    Key = prefix + name,
                    InputStream = new MemoryStream(bytes),
                    MD5Digest = md5,
                    UseChunkEncoding = false,
                    IfNoneMatch = form != Condition.None && expected is null ? "*" : null,
                    IfMatch = form switch
                    {
                        Condition.Quoted => expected?.Tag,
                        Condition.Unquoted => expected?.Tag?.Trim('"'),
                        _ => null,
                    },
                },
                limit),
            cancellation);
    }

    internal sealed record Content(string Text, string? Tag);
}
