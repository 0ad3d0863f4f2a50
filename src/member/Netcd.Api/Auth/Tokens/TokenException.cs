namespace Netcd.Api.Auth.Tokens;

/// <summary>A token cannot be created, or the settings for tokens are invalid. The text is etcd's.</summary>
public sealed class TokenException(string message) : Exception(message);
