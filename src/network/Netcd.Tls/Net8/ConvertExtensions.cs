namespace Netcd.Tls.Net8;

/// <summary>What <see cref="Convert"/> has from .NET 9 on.</summary>
internal static class ConvertExtensions
{
    extension(Convert)
    {
        public static string ToHexStringLower(ReadOnlySpan<byte> bytes) =>
            Convert.ToHexString(bytes).ToLowerInvariant();
    }
}
