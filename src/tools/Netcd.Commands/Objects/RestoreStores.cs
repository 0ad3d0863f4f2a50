using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Reading;

namespace Netcd.Commands.Objects;

/// <summary>
/// Opens the store that a command restores from and the one that it writes to, and runs the command's body with them.
/// They may be the same store.
/// </summary>
public delegate Task RestoreStores(
    Invocation invocation, Func<IStoreReader, IRestoreTarget, CancellationToken, Task> body);
