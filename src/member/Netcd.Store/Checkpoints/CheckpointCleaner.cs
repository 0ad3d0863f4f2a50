using Netcd.Store.Mvcc;

namespace Netcd.Store.Checkpoints;

/// <summary>Deletes the checkpoint files that the database does not name: outdated ones, and unfinished ones.</summary>
internal sealed class CheckpointCleaner
{
    private const ulong NoFile = 0;

    private readonly CheckpointOptions _options;

    // The ID of the only checkpoint in the folder, or NoFile. Null if the folder may have others.
    private ulong? _onlyFile;

    public CheckpointCleaner(CheckpointOptions options)
    {
        _options = options;
        Try(() => _onlyFile = Checkpoint.List(options).Count == 0 ? NoFile : null);
    }

    public void ExpectNewFile() => _onlyFile = null;

    public bool IsDue(StoreState state) => _onlyFile != (state.Checkpoint?.Id ?? NoFile) || HasNeedlessOne(state);

    public bool TryClean(StoreState state)
    {
        var isDue = IsDue(state);
        if (isDue)
        {
            Clean(state);
        }

        return isDue;
    }

    public void Clean(StoreState state)
    {
        if (HasNeedlessOne(state))
        {
            state.Checkpoint = null;
            state.Backend.DropTag();
        }

        _onlyFile = state.Checkpoint?.Id ?? NoFile;
        DeleteAllBut(_onlyFile.Value);
    }

    /// <summary>Thread safe.</summary>
    public void DeleteAll() => DeleteAllBut(NoFile);

    // A file that cannot be listed or deleted only takes space.
    private static void Try(Action work)
    {
        try
        {
            work();
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The next start tries again.
        }
    }

    private bool HasNeedlessOne(StoreState state) => state.Checkpoint is not null && !_options.IsFor(state.Backend);

    private void DeleteAllBut(ulong id) => Try(() =>
    {
        foreach (var path in Checkpoint.List(_options).Where(path => path != Checkpoint.PathOf(_options, id)))
        {
            Try(() => _options.Disk.DeleteFile(path));
        }
    });
}
