using Microsoft.AspNetCore.Http.Features;

namespace Netcd.Grpc.Server.Web;

internal sealed record WebBodyDetection(bool CanHaveBody) : IHttpRequestBodyDetectionFeature;
