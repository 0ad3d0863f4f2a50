using System.Security.Cryptography;

namespace Netcd.Tls.Files;

/// <summary>
/// A value that is made from files, and made again when they change. While they are missing or invalid, the last good
/// value stays. Not thread safe.
/// </summary>
/// <param name="load">Makes the value from the files, or throws a <see cref="CryptographicException"/>.</param>
/// <param name="paths">The files.</param>
internal sealed class Reloaded<T>(Func<PolledFile[], T> load, params string[] paths)
    where T : class
{
    private readonly PolledFile[] _files = [.. paths.Select(static path => new PolledFile(path))];

    // A change is remembered until all files could be read.
    private bool _isStale;
    private CryptographicException? _invalid;

    /// <summary>Null until the files have been valid once.</summary>
    public T? Value { get; private set; }

    /// <summary>Reads the files. Returns why <see cref="Value"/> is not made from them; null if it is.</summary>
    public Exception? Refresh()
    {
        try
        {
            foreach (var file in _files)
            {
                _isStale |= file.Refresh();
            }

            if (_isStale)
            {
                (Value, _invalid, _isStale) = (load(_files), null, false);
            }
        }
        catch (IOException unreadable)
        {
            return unreadable;
        }
        catch (CryptographicException invalid)
        {
            (_invalid, _isStale) = (invalid, false);
        }

        return _invalid;
    }
}
