namespace Netcd.Offline.Backups;

/// <summary>etcd's message for a backup that does not match its hash.</summary>
public static class HashMismatch
{
    public static string Text(byte[] expected, byte[] found) =>
        $"expected sha256 {Listed(expected)}, got {Listed(found)}";

    private static string Listed(byte[] bytes) => $"[{string.Join(' ', bytes)}]";
}
