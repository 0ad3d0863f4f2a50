using System.Globalization;
using System.Text;
using System.Web;

namespace Netcd.WebConsole.Http;

/// <summary>
/// Keys in URLs and JSON. Keys are bytes, so all but ASCII letters, digits and <c>/-._~</c> are written as %XX.
/// </summary>
internal static class UrlKey
{
    public static string Of(ReadOnlyMemory<byte> key)
    {
        var text = new StringBuilder(key.Length);
        foreach (var one in key.Span)
        {
            _ = char.IsAsciiLetterOrDigit((char)one) || "/-._~"u8.Contains(one)
                ? text.Append((char)one)
                : text.Append(CultureInfo.InvariantCulture, $"%{one:X2}");
        }

        return text.ToString();
    }

    /// <summary>Returns the bytes of a parameter in a URL's query; none if it is missing.</summary>
    public static byte[] Find(string query, string name)
    {
        var found = query.TrimStart('?').Split('&')
            .FirstOrDefault(part => part.StartsWith($"{name}=", StringComparison.Ordinal));
        return found is null ? [] : HttpUtility.UrlDecodeToBytes(found[(name.Length + 1)..]);
    }
}
