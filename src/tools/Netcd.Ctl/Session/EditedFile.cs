using System.Runtime.InteropServices;
using System.Text;
using Netcd.CommandLine;

namespace Netcd.Ctl.Session;

/// <summary>
/// A temporary file for an editor, which only this user can read. It is deleted when this object is disposed or a
/// signal ends the program, unless the user still needs the text.
/// </summary>
internal sealed class EditedFile : IDisposable
{
    private static readonly string DefaultEditor = OperatingSystem.IsWindows() ? "notepad" : "vi";

    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly PosixSignalRegistration[] _signals;
    private bool _isKept;

    private EditedFile(string path)
    {
        Path = path;
        _signals =
        [
            // The editor handles Ctrl-C.
            PosixSignalRegistration.Create(PosixSignal.SIGINT, static context => context.Cancel = true),
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => Delete()),
            PosixSignalRegistration.Create(PosixSignal.SIGHUP, _ => Delete()),
            PosixSignalRegistration.Create(PosixSignal.SIGQUIT, _ => Delete()),
        ];
    }

    public string Path { get; }

    /// <param name="text">The file's text.</param>
    /// <param name="extension">The extension by which the editor recognizes the kind of text.</param>
    public static EditedFile Create(string text, string extension)
    {
        var name = $"etcdctl-edit-{Guid.NewGuid():N}{extension}";
        var file = new EditedFile(System.IO.Path.Combine(System.IO.Path.GetTempPath(), name));
        try
        {
            var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
            if (!OperatingSystem.IsWindows())
            {
                options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            }

            using var stream = new FileStream(file.Path, options);
            stream.Write(Utf8.GetBytes(text));
            return file;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            file.Dispose();
            throw new ExitException(ExitCodes.Io, problem.Message);
        }
    }

    /// <summary>Runs the user's editor, and returns the text that it saved.</summary>
    /// <exception cref="ExitException">The editor failed.</exception>
    public async Task<string> EditAsync(ProgramConsole console)
    {
        var editor = console.Environment.GetValueOrDefault("EDITOR", "") is { Length: > 0 } own ? own : DefaultEditor;

        // EDITOR may have arguments of its own.
        string[] command = OperatingSystem.IsWindows()
            ? ["cmd", "/d", "/c", "call", .. WordsOf(editor), Path]
            : ["sh", "-c", $"{editor} \"$1\"", "sh", Path];
        var end = await ChildCommand.RunAsync(console, command, [], oursWin: true, hasInput: true);
        if (end.ExitCode != 0)
        {
            throw new ExitException(ExitCodes.Error, $"the editor failed ({end}): nothing was written");
        }

        try
        {
            _isKept = true;
            return Utf8.GetString(await File.ReadAllBytesAsync(Path));
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new ExitException(ExitCodes.Io, problem.Message);
        }
        catch (DecoderFallbackException)
        {
            throw Kept(ExitCodes.InvalidInput, "nothing was written: the text is not UTF-8");
        }
    }

    /// <summary>Returns an error that tells the user where the edited text is.</summary>
    public ExitException Kept(int code, string reason) => new(code, $"{reason}; your text is in {Path}");

    /// <summary>Lets the file be deleted, because the text is no longer needed.</summary>
    public void Release() => _isKept = false;

    public void Dispose()
    {
        foreach (var signal in _signals)
        {
            signal.Dispose();
        }

        if (!_isKept)
        {
            Delete();
        }
    }

    // Spaces separate words, except between quotes.
    private static IEnumerable<string> WordsOf(string line) => line.Split('"').SelectMany(
        static (part, index) => index % 2 == 1 ? [part] : part.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private void Delete()
    {
        try
        {
            File.Delete(Path);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // The file cannot be deleted, so it stays.
        }
    }
}
