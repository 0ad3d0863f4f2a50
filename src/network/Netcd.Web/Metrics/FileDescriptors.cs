using System.Globalization;
using System.IO.Enumeration;

namespace Netcd.Web.Metrics;

/// <summary>The file descriptors of this process, from /proc; -1 if there is no /proc.</summary>
public static class FileDescriptors
{
    /// <summary>Maximum number of open file descriptors.</summary>
    public static double Limit { get; } = ReadLimit();

    /// <summary>Returns the number of open file descriptors.</summary>
    public static double CountOpen()
    {
        try
        {
            // Since Linux 6.2, the size of the directory is that number. Listing it takes a call for each descriptor.
            var size = new FileSystemEnumerable<long>("/proc/self", static (ref entry) => entry.Length)
            {
                ShouldIncludePredicate = static (ref entry) => entry.FileName is "fd",
            }.FirstOrDefault();
            return size > 0 ? size : Directory.EnumerateFileSystemEntries("/proc/self/fd").Count();
        }
        catch (IOException)
        {
            return -1;
        }
    }

    private static double ReadLimit()
    {
        try
        {
            // Max open files            1024                 4096                 files
            foreach (var line in File.ReadLines("/proc/self/limits"))
            {
                if (line.StartsWith("Max open files", StringComparison.Ordinal))
                {
                    var soft = line["Max open files".Length..].Trim().Split(' ')[0];
                    return double.TryParse(soft, CultureInfo.InvariantCulture, out var limit) ? limit : -1;
                }
            }
        }
        catch (IOException)
        {
            // There is no /proc.
        }

        return -1;
    }
}
