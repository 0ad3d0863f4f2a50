using Netcd.Base;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>
/// Sums up keys by folder. Keys must be added in order. It keeps only the largest folders and adds up the others in one
/// row, so that memory does not grow with the number of folders.
/// </summary>
/// <param name="prefix">The prefix of all keys. The first folder's name begins after it.</param>
/// <param name="depth">Number of levels below the prefix that are shown separately.</param>
/// <param name="rowsMax">Maximum number of folders to keep.</param>
internal sealed class FolderSizes(ReadOnlyMemory<byte> prefix, int depth, int rowsMax)
{
    private const byte Separator = (byte)'/';

    private readonly int _prefixBytes = prefix.Length;

    // The folders that contain the last key. All keys of a folder follow each other, including those of its subfolders.
    private readonly Stack<FolderRow> _open = new();

    // The smallest folder is removed first.
    private readonly PriorityQueue<FolderRow, long> _largest = new();

    public FolderRow Total { get; } = new(prefix);

    /// <summary>The sums of all folders that are not kept.</summary>
    public FolderRow Others { get; } = new(prefix);

    public int OtherFolders { get; private set; }

    public void Add(StoredKey key)
    {
        var length = FolderLength(key.Key.Span, _prefixBytes, depth);
        while (_open.TryPeek(out var last) && !key.Key.Span[..length].StartsWith(last.Path.Span))
        {
            Close(_open.Pop());
        }

        if (!_open.TryPeek(out var folder) || folder.Path.Length != length)
        {
            folder = new FolderRow(key.Key[..length].ToArray());
            _open.Push(folder);
        }

        folder.Add(key);
        Total.Add(key);
    }

    /// <summary>Returns the largest folders, largest first.</summary>
    public List<FolderRow> Finish()
    {
        while (_open.TryPop(out var folder))
        {
            Close(folder);
        }

        return [.. _largest.UnorderedItems.Select(item => item.Element)
            .OrderByDescending(row => row.Bytes).ThenBy(row => row.Path, KeyComparer.Instance)];
    }

    /// <summary>
    /// Returns the length of the folder's path, which ends with the last separator within the depth. A key without such
    /// a separator is in the prefix itself.
    /// </summary>
    public static int FolderLength(ReadOnlySpan<byte> key, int prefixBytes, int depth)
    {
        var length = prefixBytes;

        // After a prefix such as "/registry", or without a prefix, a separator only begins the next name.
        var position = length < key.Length && key[length] == Separator ? length + 1 : length;
        for (var level = 0; level < depth; level++)
        {
            var name = key[position..].IndexOf(Separator);
            if (name < 0)
            {
                break;
            }

            position += name + 1;
            length = position;
        }

        return length;
    }

    private void Close(FolderRow folder)
    {
        _largest.Enqueue(folder, folder.Bytes);
        if (_largest.Count > rowsMax)
        {
            Others.Add(_largest.Dequeue());
            OtherFolders++;
        }
    }
}
