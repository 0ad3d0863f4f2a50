using System.Collections.Specialized;

namespace Netcd.TestKit;

/// <summary>A request to <see cref="S3StandIn"/>. The key is empty for the bucket itself.</summary>
public sealed record S3Request(
    string Method, string Key, bool IsPathStyle, NameValueCollection Query, NameValueCollection Headers,
    ReadOnlyMemory<byte> Body);
