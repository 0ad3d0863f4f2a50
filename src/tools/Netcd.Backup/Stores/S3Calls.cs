using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Xml;
using Amazon.Runtime;
using Amazon.S3;

namespace Netcd.Backup.Stores;

/// <summary>Limits the time of the SDK's calls, translates their errors, and repeats them. Thread safe.</summary>
internal sealed class S3Calls : IDisposable
{
    // A call may take this long, and one more second for each 100 kB.
    private const int BytesPerSecondMin = 100_000;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    // A reader outlasts an outage of 20 seconds. A writer reports it early, and has its own loop.
    private const int ReaderAttemptsMax = 7;
    private const int WriterAttemptsMax = 3;
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(8);

    // Attempts that time out would otherwise add up to minutes.
    private static readonly TimeSpan RetriesTimeMax = TimeSpan.FromSeconds(45);

    private const int HashBufferBytes = 1 << 16;

    private readonly string _location;
    private readonly Lazy<S3Settings> _settings;
    private readonly Lazy<S3Client> _usualClient;
    private readonly Lazy<S3Client> _virtualHostClient;
    private volatile bool _needsVirtualHost;
    private volatile bool _refusesMd5;

    internal S3Calls(string location, Func<S3Settings> settings, TimeProvider time)
    {
        (_location, _settings, Time) = (location, new(settings), time);
        _usualClient = new(() => S3Client.Create(_settings.Value, false), LazyThreadSafetyMode.PublicationOnly);
        _virtualHostClient = new(() => S3Client.Create(_settings.Value, true), LazyThreadSafetyMode.PublicationOnly);
    }

    internal TimeProvider Time { get; }

    internal bool IsWriter { get; set; }

    /// <summary>The server's answer, if it caused an error of <see cref="OnceAsync"/>.</summary>
    internal static HttpStatusCode? StatusOf(IOException problem) =>
        (problem.InnerException as AmazonServiceException)?.StatusCode;

    /// <summary>Whether the same request would get the same answer again.</summary>
    internal static bool IsRefusal(AmazonServiceException answer) =>
        (int)answer.StatusCode is >= 300 and < 500 or 501
        && answer.StatusCode is not (HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests)
        && answer.ErrorCode is not ("RequestTimeout" or "BadDigest" or "IncompleteBody");

    /// <summary>Returns the <c>Content-MD5</c> of a part of a stream.</summary>
    internal static string Md5Of(Stream content, long offset, long bytes)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        var buffer = new byte[Math.Min(bytes, HashBufferBytes)];
        content.Position = offset;
        for (var left = bytes; left > 0; left -= buffer.Length)
        {
            var piece = buffer.AsSpan(0, (int)Math.Min(left, buffer.Length));
            content.ReadExactly(piece);
            hash.AppendData(piece);
        }

        return Convert.ToBase64String(hash.GetHashAndReset());
    }

    /// <summary>Makes a call, and repeats it while the server is away.</summary>
    internal Task<T> RunAsync<T>(
        string name, long bytes, Func<IAmazonS3, CancellationToken, Task<T>> call, CancellationToken cancellation) =>
        RetryAsync(() => OnceAsync(name, bytes, call, cancellation), cancellation);

    /// <summary>Repeats an attempt while it throws <see cref="StoreAwayException"/>, with growing pauses.</summary>
    internal async Task<T> RetryAsync<T>(Func<Task<T>> attempt, CancellationToken cancellation)
    {
        var (start, pause) = (Time.GetTimestamp(), FirstPause);
        for (var count = 1; ; count++)
        {
            try
            {
                return await attempt();
            }
            catch (StoreAwayException problem) when (HasAttemptsLeft(count, start)
                && problem.InnerException?.InnerException is not AuthenticationException { InnerException: null })
            {
                // The random part spreads the downloads that failed together.
                await Task.Delay(pause * (1 + (RandomNumberGenerator.GetInt32(20) / 100.0)), Time, cancellation);
                pause = pause * 2 < PauseMax ? pause * 2 : PauseMax;
            }
        }
    }

    /// <summary>
    /// Makes one upload with <c>Content-MD5</c>, which Object Lock requires, or without it if the server refuses it.
    /// </summary>
    internal async Task<T> UploadAsync<T>(
        string name, long bytes, string md5, Func<IAmazonS3, string?, CancellationToken, Task<T>> call,
        CancellationToken cancellation)
    {
        var sent = _refusesMd5 ? null : md5;
        try
        {
            return await OnceAsync(name, bytes, (s3, limit) => call(s3, sent, limit), cancellation);
        }
        catch (IOException problem) when (sent is not null && problem is not StoreAwayException
            && (StatusOf(problem) == HttpStatusCode.NotImplemented || Mentions(problem, "MD5")))
        {
            var answer = await OnceAsync(name, bytes, (s3, limit) => call(s3, null, limit), cancellation);
            _refusesMd5 = true;
            return answer;
        }
    }

    /// <summary>Makes one attempt.</summary>
    /// <param name="name">The file, for messages; empty for the whole backup.</param>
    /// <param name="bytes">How much the call sends.</param>
    /// <param name="call">The call. It must be repeatable.</param>
    /// <param name="cancellation">Stops the call.</param>
    /// <exception cref="IOException">The call failed.</exception>
    internal async Task<T> OnceAsync<T>(
        string name, long bytes, Func<IAmazonS3, CancellationToken, Task<T>> call, CancellationToken cancellation)
    {
        var client = _needsVirtualHost ? _virtualHostClient : _usualClient;
        try
        {
            return await SendAsync(client, name, bytes, call, cancellation);
        }
        catch (IOException problem) when (client == _usualClient && DemandsVirtualHost(problem)
            && _settings.Value.IsPathStyle is null)
        {
            _needsVirtualHost = true;
            return await SendAsync(_virtualHostClient, name, bytes, call, cancellation);
        }
    }

    public void Dispose()
    {
        foreach (var client in new[] { _usualClient, _virtualHostClient }.Where(static one => one.IsValueCreated))
        {
            client.Value.Dispose();
        }
    }

    // No standard code exists. Alibaba's server, for one, answers SecondLevelDomainForbidden.
    private static bool DemandsVirtualHost(IOException problem) => problem is not StoreAwayException
        && (Mentions(problem, "virtual host") || Mentions(problem, "virtual-host") || Mentions(problem, "VirtualHost")
            || Mentions(problem, "DomainForbidden"));

    private static bool Mentions(IOException problem, string text) =>
        problem.InnerException is AmazonServiceException answer
        && $"{answer.ErrorCode} {answer.Message}".Contains(text, StringComparison.OrdinalIgnoreCase);

    private bool HasAttemptsLeft(int count, long start) => _settings.Value.AttemptsMax is { } chosen
        ? count < chosen
        : count < (IsWriter ? WriterAttemptsMax : ReaderAttemptsMax)
            && Time.GetElapsedTime(start) < (IsWriter ? Timeout : RetriesTimeMax);

    private async Task<T> SendAsync<T>(
        Lazy<S3Client> client, string name, long bytes, Func<IAmazonS3, CancellationToken, Task<T>> call,
        CancellationToken cancellation)
    {
        var subject = name.Length == 0 ? _location : $"{_location.TrimEnd('/')}/{name}";
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Timeout + TimeSpan.FromSeconds(bytes / BytesPerSecondMin));
        try
        {
            return await call(client.Value, limit.Token);
        }
        catch (Exception problem) when (problem is OperationCanceledException or TimeoutException)
        {
            cancellation.ThrowIfCancellationRequested();
            throw new StoreAwayException($"{subject}: the server did not answer in time", problem);
        }
        catch (AmazonServiceException problem) when (IsRefusal(problem))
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
}
