using Netcd.CommandLine;
using Netcd.Inspect.Reading;

namespace Netcd.Commands;

/// <summary>Opens the store that the command's flags name.</summary>
public delegate ValueTask<IStoreReader> StoreOpener(Invocation invocation);
