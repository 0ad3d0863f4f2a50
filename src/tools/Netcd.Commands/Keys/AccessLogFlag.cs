using System.Globalization;
using System.IO.Compression;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;

namespace Netcd.Commands.Keys;

/// <summary><c>--access-log</c> of <c>history</c> and <c>console</c>: the files that name authors.</summary>
internal static class AccessLogFlag
{
    public const string Name = "access-log";

    private const string Compressed = ".gz";
    private const string TimeFormat = "yyyy-MM-ddTHH-mm-ss.fff";

    public static Command AddTo(Command command)
    {
        command.Flags.List(Name, [], "access logs of the members, to show authors; their rotated files are read too");
        return command;
    }

    /// <summary>Returns the files that the flag names; null without the flag.</summary>
    public static IReadOnlyList<string>? Names(Invocation invocation)
    {
        if (!invocation.Changed(Name))
        {
            return null;
        }

        var names = invocation.List(Name);
        return names.Count == 0 || names.Contains("")
            ? throw new ExitException(ExitCodes.BadArguments, $"empty string is passed to --{Name} option")
            : names;
    }

    /// <summary>Null without the flag.</summary>
    public static async Task<KeyAuthors?> ReadAsync(
        Invocation invocation, IStoreReader store, ReadOnlyMemory<byte> key, CancellationToken cancellation)
    {
        var console = invocation.Console;
        return Names(invocation) is { } names
            ? await ReadAsync(
                names, store, key, text => console.WriteErrorLine($"Warning: {text}"), console, cancellation)
            : null;
    }

    /// <summary>Reads logs and their rotated files, and shows its progress if it is given a terminal.</summary>
    /// <exception cref="ExitException">A file or its directory cannot be read.</exception>
    public static async Task<KeyAuthors> ReadAsync(
        IReadOnlyList<string> names, IStoreReader store, ReadOnlyMemory<byte> key, Action<string> warn,
        ProgramConsole? terminal, CancellationToken cancellation)
    {
        var state = await store.GetStateAsync(cancellation);
        var compacted = state.CompactRevision;
        var oldest = compacted > 0 ? await store.FindAsync(key, compacted, cancellation) : null;
        var authors = new KeyAuthors(key, revision => revision > compacted || revision == oldest?.ModRevision)
        {
            IsOfRunningCluster = state.IsRunning,
        };

        // The present file comes first. If it is rotated meanwhile, the listing then has it.
        HashSet<string> read = new(StringComparer.Ordinal);
        foreach (var path in names.SelectMany(static name => Rotated(name).Prepend(name)))
        {
            if (read.Add(Path.GetFullPath(path))
                && await ReadAsync(terminal, authors, path, isGiven: names.Contains(path), cancellation) is { } warning)
            {
                warn($"{VisibleText.Of(path)} {warning}");
            }
        }

        if (authors.DroppedLines > 0)
        {
            warn($"members have dropped {authors.DroppedLines} lines of these logs");
        }

        return authors;
    }

    // Returns a warning about the file; null if there is none.
    private static async Task<string?> ReadAsync(
        ProgramConsole? terminal, KeyAuthors authors, string path, bool isGiven, CancellationToken cancellation)
    {
        try
        {
            if (terminal is { IsErrorTerminal: true })
            {
                terminal.ShowProgress($"Reading {VisibleText.Of(path)}");
            }

            await using var file = new FileStream(
                path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            await using var log = path.EndsWith(Compressed, StringComparison.Ordinal)
                ? new GZipStream(file, CompressionMode.Decompress)
                : (Stream)file;
            return await authors.ReadAsync(log, cancellation) ? null : "has no line of an access log";
        }
        catch (FileNotFoundException) when (isGiven && Rotated(path).Any())
        {
            // logrotate has renamed it, and there was no line since.
            return null;
        }
        catch (FileNotFoundException) when (!isGiven)
        {
            return "was deleted meanwhile";
        }
        catch (InvalidDataException)
        {
            return "is damaged, so a part of it was not read";
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new ExitException(ExitCodes.Io, VisibleText.Of(FileErrors.Text("open", path, problem)));
        }
        finally
        {
            terminal?.HideProgress();
        }
    }

    // The member renames access.log to access-2026-11-27T14-03-59.123.log, and logrotate to access.log.1 or
    // access.log-20261127. Any of them may be compressed.
    private static IEnumerable<string> Rotated(string path)
    {
        var (stem, extension) = ($"{Path.GetFileNameWithoutExtension(path)}-", Path.GetExtension(path));
        var (whole, end) = (Path.GetFileName(path), stem.Length + TimeFormat.Length);
        return FilesIn(Path.GetDirectoryName(Path.GetFullPath(path)) ?? "/")
            .Where(found => Path.GetFileName(found) is var name && (IsOfMember(name) || IsOfLogrotate(name)));

        bool IsOfMember(string name) =>
            name.StartsWith(stem, StringComparison.Ordinal) && name.Length >= end
            && (name[end..] == extension || name[end..] == extension + Compressed)
            && DateTime.TryParseExact(name[stem.Length..end], TimeFormat, CultureInfo.InvariantCulture, default, out _);

        bool IsOfLogrotate(string name) =>
            name.StartsWith(whole, StringComparison.Ordinal)
            && name[whole.Length..] is ['.' or '-', >= '0' and <= '9', ..];
    }

    private static string[] FilesIn(string directory)
    {
        try
        {
            return Directory.GetFiles(directory);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new ExitException(ExitCodes.Io, VisibleText.Of(FileErrors.Text("open", directory, problem)));
        }
    }
}
