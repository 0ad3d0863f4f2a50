using Microsoft.AspNetCore.Http;

namespace Netcd.Grpc.Server.Web;

/// <summary>
/// Checks the <c>Expect</c> header, for which HTTP defines only one value. A request with another value is rejected
/// before it reaches the application, as in Go's net/http (serve in server.go, hasToken in request.go).
/// </summary>
internal static class Expectation
{
    private const string Known = "100-continue";

    public static bool IsUnknown(HttpRequest request)
    {
        if (!Microsoft.AspNetCore.Http.HttpProtocol.IsHttp11(request.Protocol)
            && !Microsoft.AspNetCore.Http.HttpProtocol.IsHttp10(request.Protocol))
        {
            return false;
        }

        // If there are several lines, Go checks the first one.
        var expected = request.Headers.Expect.Count == 0 ? null : request.Headers.Expect[0];
        return !string.IsNullOrEmpty(expected) && !HasKnown(expected);
    }

    public static void Refuse(HttpResponse response)
    {
        response.StatusCode = StatusCodes.Status417ExpectationFailed;
        response.Headers.Connection = "close";
        response.ContentLength = 0;
    }

    private static bool HasKnown(string expected)
    {
        for (var at = 0;
            (at = expected.IndexOf(Known, at, StringComparison.OrdinalIgnoreCase)) >= 0;
            at += Known.Length)
        {
            var end = at + Known.Length;
            if ((at == 0 || IsBoundary(expected[at - 1])) && (end == expected.Length || IsBoundary(expected[end])))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsBoundary(char character) => character is ' ' or ',' or '\t';
}
