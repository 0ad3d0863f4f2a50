namespace Netcd.TestKit;

/// <summary>How S3 servers differ, as rules for <see cref="S3StandIn"/>.</summary>
public static class S3Rules
{
    /// <summary>Ceph 16 compares <c>If-Match</c> with a tag that has no quotes.</summary>
    public static S3Answer Ceph(S3Request request, Func<S3Request, S3Answer> serve) =>
        request.Method == "PUT" && request.Headers["If-Match"]?.Contains('"', StringComparison.Ordinal) == true
            ? S3Answer.Error(412, "PreconditionFailed")
            : serve(request);

    /// <summary>Object Lock needs a checksum with each upload, and protects versions.</summary>
    public static S3Answer ObjectLock(S3Request request, Func<S3Request, S3Answer> serve) => request.Method switch
    {
        "PUT" when request.Headers["Content-MD5"] is null => S3Answer.Error(400, "InvalidRequest", "Content-MD5 is required"),
        "DELETE" when request.Query["versionId"] is not null => S3Answer.Error(403, "AccessDenied"),
        _ => serve(request),
    };

    public static S3Rule RefusesInPuts(int status, params string[] headers) => (request, serve) =>
        request.Method == "PUT" && headers.Any(name => request.Headers[name] is not null)
            ? S3Answer.Error(status, status == 501 ? "NotImplemented" : "InvalidArgument")
            : serve(request);

    public static S3Rule Ignores(params string[] headers) => (request, serve) =>
    {
        Array.ForEach(headers, request.Headers.Remove);
        return serve(request);
    };
}
