using Netcd.Base;
using Netcd.Disk;

namespace Netcd.TestKit.Disk;

/// <summary>
/// A simulated disk in memory, with a page cache. Reads see every write immediately. After a power cut, only synced
/// data and any subset of the other changes remain, torn at 512-byte sectors. The cache hides a failed sync and damage
/// to the medium until it drops those blocks. Tests plan failures and power cuts by the number of a call, so that they
/// can try every call. Thread-safe.
/// </summary>
public sealed class SimDisk : IDisk
{
    private readonly SimDirectoryNode _root;
    private readonly Dictionary<SimCall, int> _calls = [];
    private readonly Dictionary<(SimCall Call, int Number), int> _faults = [];
    private ManualResetEventSlim? _resumed;
    private int _cutAtChange = int.MaxValue;
    private int _hangingCalls;
    private bool _off;

    public SimDisk()
        : this(new SimDirectoryNode())
    {
    }

    private SimDisk(SimDirectoryNode root) => _root = root;

    /// <summary>Number of calls so far that changed or synced the disk. The power can fail at each of them.</summary>
    public int Changes { get; private set; }

    /// <summary>Number of bytes in all successful writes.</summary>
    public long BytesWritten { get; internal set; }

    /// <summary>Whether <see cref="CutPowerAtChange"/> has cut the power.</summary>
    public bool IsOff => Volatile.Read(ref _off);

    /// <summary>Number of writes and syncs that hang because of <see cref="HangUntil"/>.</summary>
    public int HangingCalls => Volatile.Read(ref _hangingCalls);

    /// <summary>The value that <see cref="IDisk.FreeBytes"/> returns, regardless of what is written.</summary>
    public long FreeSpaceBytes { get; set; } = 1L << 40;

    /// <summary>Whether calls that make a file longer fail for lack of space.</summary>
    public bool IsFull { get; set; }

    /// <summary>Whether <see cref="IDiskFile.IsOrphan"/> can be true, so that deleted files are freed in steps.</summary>
    public bool ReportsOrphans { get; set; }

    /// <summary>Gets the offset and the length of each <see cref="IDiskFile.WaitForWrites"/>. It may throw.</summary>
    public Action<long, long>? OnWaitForWrites { get; set; }

    /// <summary>Whether reads can bypass the cache, as with O_DIRECT.</summary>
    public bool HasDirectReads { get; set; } = true;

    /// <summary>Chooses the sectors that a failed sync has written. If null, it has written none.</summary>
    public Prng? Chance { get; set; }

    /// <summary>Number of calls that have failed since the last <see cref="ForgetProcess"/>.</summary>
    public int Failures { get; private set; }

    // Guards everything reachable from this disk.
    internal Lock Gate { get; } = new();

    internal Dictionary<SimDiskFile, SimFileNode> OpenFiles { get; } = [];

    /// <summary>The length of the files that were opened in a directory, have lost their names, and are still open.</summary>
    public long UnfreedBytes(string directory)
    {
        lock (Gate)
        {
            return OpenFiles.Where(open => open.Key.Path.StartsWith(directory + "/", StringComparison.Ordinal) && !Contains(_root, open.Value))
                .Select(static open => open.Value).Distinct().Sum(static file => file.Content.Length);
        }
    }

    /// <summary>Returns how often this kind of call was made.</summary>
    public int Calls(SimCall call)
    {
        lock (Gate)
        {
            return _calls.GetValueOrDefault(call);
        }
    }

    /// <summary>
    /// Makes the <paramref name="number"/>-th call from now on (1 is the next) of this kind fail with an error number
    /// (28 no space, 5 input/output error). A failing write writes about its first half; a failing sync leaves its data
    /// in the cache only.
    /// </summary>
    public void FailCall(SimCall call, int number, int error)
    {
        lock (Gate)
        {
            _faults[(call, _calls.GetValueOrDefault(call) + number)] = error;
        }
    }

    /// <summary>
    /// Cuts the power when the given number of changes has been made. The next change and all later calls throw.
    /// </summary>
    public void CutPowerAtChange(int change)
    {
        lock (Gate)
        {
            _cutAtChange = change;
        }
    }

    /// <summary>Makes all later calls throw, as after a power cut.</summary>
    public void SwitchOff()
    {
        lock (Gate)
        {
            _off = true;
        }
    }

    /// <summary>Makes writes and syncs of files hang until the event is set. Reads do not hang.</summary>
    public void HangUntil(ManualResetEventSlim resumed) => Volatile.Write(ref _resumed, resumed);

    /// <summary>
    /// Returns the disk after a power cut at this moment, with a seeded subset of the unsynced changes.
    /// </summary>
    public SimDisk Crash(Prng prng) => AfterCut(CutChoice.Seeded(prng));

    /// <summary>Returns the disk after a power cut that only synced data survives.</summary>
    public SimDisk CrashKeepNothing() => AfterCut(CutChoice.Nothing);

    /// <summary>Returns a sound disk without locks, which has durably what a killed process has left in the cache.</summary>
    public SimDisk Kill() => AfterCut(CutChoice.Everything);

    /// <summary>Lists the names that any power cut would leave, in order. It is not counted, and never fails.</summary>
    public IReadOnlyList<string> ListSynced(string directory)
    {
        lock (Gate)
        {
            return [.. (FindSynced(directory) as SimDirectoryNode)?.SyncedNames.Keys ?? []];
        }
    }

    /// <summary>Reads the synced content of a file. It is not counted, and never fails.</summary>
    public int ReadSynced(string path, long offset, Span<byte> buffer)
    {
        lock (Gate)
        {
            return (FindSynced(path) as SimFileNode)?.Synced.Read(offset, buffer) ?? 0;
        }
    }

    /// <summary>Changes bytes of a file on the medium and in the cache, as a bad disk does. It is not counted, and never fails.</summary>
    public void Damage(string path, long offset, ReadOnlySpan<byte> bytes)
    {
        lock (Gate)
        {
            var file = Find(path) as SimFileNode ?? throw Missing("damage", path);
            file.Content.Write(offset, bytes, file.Content.Length);
            file.Synced.Write(offset, bytes, file.Synced.Length);
        }
    }

    /// <summary>Changes bytes of a file on the medium only. The cache hides that until it drops them.</summary>
    public void DamageMedium(string path, long offset, ReadOnlySpan<byte> bytes)
    {
        lock (Gate)
        {
            (Find(path) as SimFileNode ?? throw Missing("damage", path)).Damage(offset, bytes);
        }
    }

    /// <summary>Makes the block with a byte unreadable until it is written. A cache that has it hides that until it drops it.</summary>
    public void BreakBlock(string path, long offset, bool isCached = true)
    {
        lock (Gate)
        {
            (Find(path) as SimFileNode ?? throw Missing("break", path)).Break(offset, isCached);
        }
    }

    /// <summary>Whether any file that has a name is locked. It is not counted.</summary>
    public bool HasLocks()
    {
        lock (Gate)
        {
            return Files(_root).Any(static file => file.IsLocked);
        }
    }

    /// <summary>Makes all blocks of a file readable again.</summary>
    public void MendBlocks(string path)
    {
        lock (Gate)
        {
            (Find(path) as SimFileNode)?.Mend();
        }
    }

    /// <summary>Whether the medium can read a byte of a file, and has this value there. It is not counted.</summary>
    public bool MediumHas(string path, long offset, byte value)
    {
        lock (Gate)
        {
            Span<byte> found = stackalloc byte[1];
            return Find(path) is SimFileNode file && file.CanRead(offset, 1, usesCache: false) && file.ReadMedium(offset, found) == 1
                && found[0] == value;
        }
    }

    /// <summary>Drops the clean blocks of all files from the cache: a seeded half of them, or all.</summary>
    public void Evict(Prng? prng = null)
    {
        lock (Gate)
        {
            foreach (var file in Files(_root))
            {
                file.Evict(0, long.MaxValue, prng is null ? CutChoice.Everything : CutChoice.Seeded(prng));
            }
        }
    }

    /// <summary>
    /// Frees the locks of a process that was killed, and forgets the planned faults. Unlike <see cref="Kill"/>, it keeps
    /// unsynced data unsynced: the next process reads it, and a power cut can still lose it.
    /// </summary>
    public void ForgetProcess()
    {
        lock (Gate)
        {
            ForgetFaults();
            (_off, Failures) = (false, 0);
            Files(_root).ToList().ForEach(static file => file.UnlockAll());
            OpenFiles.Clear();
        }
    }

    /// <summary>Forgets the planned failures and the planned power cut.</summary>
    public void ForgetFaults()
    {
        lock (Gate)
        {
            _faults.Clear();
            _cutAtChange = int.MaxValue;
        }
    }

    /// <inheritdoc/>
    public IDiskFile Open(string path, DiskOpenMode mode)
    {
        lock (Gate)
        {
            Enter(SimCall.Open, path);
            var (directory, name) = Parent(path);
            directory.Names.TryGetValue(name, out var node);
            if (node is null && mode is not (DiskOpenMode.Read or DiskOpenMode.ReadWrite))
            {
                CountChange();
                node = new SimFileNode();
                directory.Change(names => names[name] = node);
            }

            if (node is not SimFileNode file)
            {
                throw Missing("open", path);
            }

            if (mode is DiskOpenMode.Create or DiskOpenMode.CreateUncached && file.Content.Length > 0)
            {
                CountChange();
                file.SetLength(0);
            }

            var opened = new SimDiskFile(this, path, file, mode != DiskOpenMode.Read);
            file.Openers.Add(opened);
            OpenFiles[opened] = file;
            return opened;
        }
    }

    /// <inheritdoc/>
    public bool FileExists(string path)
    {
        lock (Gate)
        {
            return Find(path) is SimFileNode;
        }
    }

    /// <inheritdoc/>
    public bool DirectoryExists(string path)
    {
        lock (Gate)
        {
            return Find(path) is SimDirectoryNode;
        }
    }

    /// <inheritdoc/>
    public long FreeBytes(string directory) => IsFull ? 0 : FreeSpaceBytes;

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string directory)
    {
        lock (Gate)
        {
            ThrowIfOff();
            return [.. Directory(directory).Names.Keys];
        }
    }

    /// <inheritdoc/>
    public void CreateDirectory(string path)
    {
        lock (Gate)
        {
            Enter(SimCall.CreateDirectory, path);
            var present = _root;
            foreach (var name in Names(path))
            {
                if (!present.Names.TryGetValue(name, out var next))
                {
                    CountChange();
                    next = new SimDirectoryNode();
                    var made = next;
                    present.Change(names => names[name] = made);
                }

                present = next as SimDirectoryNode ?? throw new IOException($"mkdir {path}: not a directory", 20);
            }
        }
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        lock (Gate)
        {
            Enter(SimCall.Rename, from);
            CountChange();
            var (source, oldName) = Parent(from);
            var (target, newName) = Parent(to);
            if (!source.Names.TryGetValue(oldName, out var node))
            {
                throw Missing("rename", from);
            }

            if (ReferenceEquals(source, target))
            {
                source.Change(names =>
                {
                    names.Remove(oldName);
                    names[newName] = node;
                });
                return;
            }

            target.Change(names => names[newName] = node);
            source.Change(names => names.Remove(oldName));
        }
    }

    /// <inheritdoc/>
    public void DeleteFile(string path)
    {
        lock (Gate)
        {
            Enter(SimCall.Delete, path);
            CountChange();
            var (directory, name) = Parent(path);
            if (directory.Names.GetValueOrDefault(name) is not SimFileNode)
            {
                throw Missing("unlink", path);
            }

            directory.Change(names => names.Remove(name));
        }
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path)
    {
        lock (Gate)
        {
            Enter(SimCall.Delete, path);
            CountChange();
            var (directory, name) = Parent(path);
            if (directory.Names.GetValueOrDefault(name) is not SimDirectoryNode)
            {
                throw Missing("rmdir", path);
            }

            directory.Change(names => names.Remove(name));
        }
    }

    /// <inheritdoc/>
    public void SyncDirectory(string path)
    {
        lock (Gate)
        {
            Enter(SimCall.SyncDirectory, path);
            CountChange();
            Directory(path).Sync();
        }
    }

    /// <inheritdoc/>
    public IMappedFile Map(IDiskFile file, long reserveBytes) => new SimMappedFile((SimDiskFile)file, reserveBytes);

    /// <summary>Waits while the disk hangs. The caller must not hold the gate.</summary>
    internal void WaitWhileHanging()
    {
        if (Volatile.Read(ref _resumed) is { IsSet: false } resumed)
        {
            Interlocked.Increment(ref _hangingCalls);
            resumed.Wait();
            Interlocked.Decrement(ref _hangingCalls);
        }
    }

    /// <summary>Counts a call, and throws if the test planned its failure. The caller must hold the gate.</summary>
    internal void Enter(SimCall call, string path)
    {
        ThrowIfOff();
        var number = _calls.GetValueOrDefault(call) + 1;
        _calls[call] = number;
        if (_faults.Remove((call, number), out var error))
        {
            Failures++;
            throw new IOException($"{call} {path}: injected error {error}", error);
        }
    }

    /// <summary>
    /// Counts a change, or cuts the power before it if the test planned that. The caller must hold the gate.
    /// </summary>
    internal void CountChange()
    {
        if (Changes >= _cutAtChange)
        {
            _off = true;
        }

        ThrowIfOff();
        Changes++;
    }

    /// <summary>Throws if the disk is full. The caller must hold the gate.</summary>
    internal void Grow(string path)
    {
        if (IsFull)
        {
            Failures++;
            throw new IOException($"write {path}: no space left on device", 28);
        }
    }

    /// <summary>Counts a failed read, and returns its error. The caller must hold the gate.</summary>
    internal IOException Unreadable(string path)
    {
        Failures++;
        return new IOException($"read {path}: input/output error", 5);
    }

    /// <summary>The caller must hold the gate.</summary>
    internal bool IsOrphan(SimFileNode file) => ReportsOrphans && file.Openers.Count == 1 && !Contains(_root, file);

    private static bool Contains(SimNode node, SimFileNode file) =>
        node == file || (node is SimDirectoryNode directory && directory.Names.Values.Any(inner => Contains(inner, file)));

    private static IEnumerable<SimFileNode> Files(SimNode node) =>
        node is SimDirectoryNode directory ? directory.Names.Values.SelectMany(Files) : [(SimFileNode)node];

    private static FileNotFoundException Missing(string call, string path) =>
        new($"{call} {path}: no such file or directory", path) { HResult = 2 };

    private static string[] Names(string path)
    {
        Invariant.Check(path.StartsWith('/'), $"{path} is not absolute");
        return path.Split('/', StringSplitOptions.RemoveEmptyEntries);
    }

    private SimDisk AfterCut(CutChoice choice)
    {
        lock (Gate)
        {
            return new SimDisk((SimDirectoryNode)_root.AfterCut(choice, []));
        }
    }

    private void ThrowIfOff()
    {
        if (_off)
        {
            throw new PowerCutException();
        }
    }

    private SimNode? Find(string path)
    {
        SimNode? node = _root;
        foreach (var name in Names(path))
        {
            node = (node as SimDirectoryNode)?.Names.GetValueOrDefault(name);
        }

        return node;
    }

    private SimNode? FindSynced(string path) => Names(path).Aggregate<string, SimNode?>(
        _root, static (node, name) => (node as SimDirectoryNode)?.SyncedNames.GetValueOrDefault(name));

    private SimDirectoryNode Directory(string path) =>
        Find(path) as SimDirectoryNode ?? throw Missing("open", path);

    private (SimDirectoryNode Directory, string Name) Parent(string path)
    {
        var cut = path.LastIndexOf('/');
        return (Directory(cut == 0 ? "/" : path[..cut]), path[(cut + 1)..]);
    }
}
