using System.Net;

namespace Netcd.Grpc.Client.Tests;

public sealed class AnswerStatusTests
{
    // Expected codes and texts are those of Go's client.
    [Theory]
    [InlineData(400, StatusCode.Internal, "400 (Bad Request)")]
    [InlineData(401, StatusCode.Unauthenticated, "401 (Unauthorized)")]
    [InlineData(403, StatusCode.PermissionDenied, "403 (Forbidden)")]
    [InlineData(404, StatusCode.Unimplemented, "404 (Not Found)")]
    [InlineData(429, StatusCode.Unavailable, "429 (Too Many Requests)")]
    [InlineData(500, StatusCode.Unknown, "500 (Internal Server Error)")]
    [InlineData(502, StatusCode.Unavailable, "502 (Bad Gateway)")]
    [InlineData(503, StatusCode.Unavailable, "503 (Service Unavailable)")]
    [InlineData(504, StatusCode.Unavailable, "504 (Gateway Timeout)")]
    public void An_HTTP_error_from_a_load_balancer_becomes_a_gRPC_status(int http, StatusCode code, string text)
    {
        using var answer = Answer(http, "text/html");
        var problem = Assert.Throws<GrpcException>(() => AnswerStatus.ThrowIfNotGrpc(answer));
        Assert.Equal(
            (code, $"unexpected HTTP status code received from server: {text}; "
                + "transport: received unexpected content-type \"text/html\""),
            (problem.Code, problem.Status.Message));
    }

    [Theory]
    [InlineData("application/grpc", null)]
    [InlineData("application/grpc+proto", null)]
    [InlineData("application/grpc; charset=utf-8", null)]
    [InlineData("application/grpcweb", "transport: received unexpected content-type \"application/grpcweb\"")]
    [InlineData("text/html", "transport: received unexpected content-type \"text/html\"")]
    [InlineData(null, "malformed header: missing HTTP content-type")]
    public void Only_responses_with_a_gRPC_content_type_are_accepted(string? type, string? refusal)
    {
        using var answer = Answer(200, type);
        var problem = Record.Exception(() => AnswerStatus.ThrowIfNotGrpc(answer)) as GrpcException;
        Assert.Equal(refusal, problem?.Status.Message);
        Assert.Equal(refusal is null ? null : StatusCode.Unknown, problem?.Code);
    }

    [Theory]
    [InlineData(0x7, StatusCode.Unavailable, "REFUSED_STREAM")]
    [InlineData(0x8, StatusCode.Canceled, "CANCEL")]
    [InlineData(0x2, StatusCode.Internal, "INTERNAL_ERROR")]
    [InlineData(0x1f, StatusCode.Internal, "unknown error code 0x1f")]
    public void The_status_of_a_reset_stream_names_the_HTTP2_error(long error, StatusCode code, string name) =>
        Assert.Equal(
            new Status(code, $"stream terminated by RST_STREAM with error code: {name}"), ResetStatus.Of(error));

    private static HttpResponseMessage Answer(int status, string? type)
    {
        var answer = new HttpResponseMessage((HttpStatusCode)status) { Content = new ByteArrayContent([]) };
        if (type is not null)
        {
            answer.Content.Headers.TryAddWithoutValidation("content-type", type);
        }

        return answer;
    }
}
