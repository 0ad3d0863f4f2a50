namespace Netcd.Api.Web;

/// <summary>A named check. It returns the error's text, or null if the member is healthy.</summary>
internal sealed record HealthCheck(string Name, Func<Task<string?>> FindErrorAsync);
