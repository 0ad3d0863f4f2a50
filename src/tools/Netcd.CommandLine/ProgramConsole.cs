using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Netcd.CommandLine;

/// <summary>
/// The standard streams and environment of the program, so that tests can run a command in process. Standard output is
/// buffered: flush it before waiting for anything. Writing an error line flushes it too, which keeps the order on a
/// terminal.
/// </summary>
public sealed class ProgramConsole : IDisposable
{
    private const int BufferBytes = 32 * 1024;
    private const int BrokenPipeError = 32;

    private readonly Stream _output;
    private readonly Stream _error;
    private readonly byte[] _buffer = new byte[BufferBytes];
    private readonly Func<string, string> _readSecret;
    private readonly InputLines _lines;
    private int _buffered;

    // Whether the output so far ends within a line, where a line about progress would overwrite it.
    private bool _isWithinLine;
    private bool _showsProgress;

    public ProgramConsole(
        Stream input,
        Stream output,
        Stream error,
        IReadOnlyDictionary<string, string> environment,
        Func<string, string>? readSecret = null)
    {
        Input = input;
        _lines = new InputLines(input);
        _output = output;
        _error = error;
        Environment = environment;
        _readSecret = readSecret
            ?? (_ => throw new ExitException(ExitCodes.Error, "there is no terminal for the password prompt"));
    }

    public Stream Input { get; }

    public IReadOnlyDictionary<string, string> Environment { get; }

    public bool IsInputTerminal { get; init; }

    /// <summary>Whether the last line ended at the end of the input, without a line break.</summary>
    public bool IsInputAtEnd => _lines.IsAtEnd;

    public bool IsOutputTerminal { get; init; }

    public bool IsErrorTerminal { get; init; }

    /// <summary>Whether this is the console of the process, which ends with its command.</summary>
    public bool IsOfProcess { get; private init; }

    /// <summary>Returns the console of this process.</summary>
    /// <param name="wrapError">Puts another stream in front of standard error; null for none.</param>
    public static ProgramConsole OfProcess(Func<Stream, Stream>? wrapError = null)
    {
        var environment = new Dictionary<string, string>(
            OperatingSystem.IsWindows() ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal);
        foreach (var variable in ArgumentBytes.VariablesOfProcess())
        {
            var name = variable.Split('=')[0];
            environment[name] = variable[Math.Min(name.Length + 1, variable.Length)..];
        }

        // Its console would show our UTF-8 in a code page.
        if (OperatingSystem.IsWindows() && !(Console.IsOutputRedirected && Console.IsErrorRedirected))
        {
            Console.OutputEncoding = Encoding.UTF8;
        }

        if (OperatingSystem.IsWindows() && !Console.IsInputRedirected)
        {
            Console.InputEncoding = Encoding.UTF8;
        }

        var error = StandardStreams.IsOpen(2) ? OpenShared(2, Console.OpenStandardError) : Stream.Null;
        ProgramConsole? console = null;
        console = new ProgramConsole(
            StandardStreams.IsOpen(0) ? OpenInput() : Stream.Null,
            StandardStreams.IsOpen(1) ? OpenShared(1, Console.OpenStandardOutput) : Stream.Null,
            wrapError?.Invoke(error) ?? error,
            environment,
            prompt => SecretPrompt.Ask(console, prompt))
        {
            IsInputTerminal = !Console.IsInputRedirected,
            IsOutputTerminal = !Console.IsOutputRedirected,
            IsErrorTerminal = !Console.IsErrorRedirected,
            IsOfProcess = true,
        };
        return console;
    }

    public void Write(string text)
    {
        var position = 0;
        while (position < text.Length)
        {
            // Never split a surrogate pair: end the part before it.
            var length = Math.Min(text.Length - position, BufferBytes / 4);
            if (position + length < text.Length && char.IsHighSurrogate(text[position + length - 1]))
            {
                length--;
            }

            Write(text.AsSpan(position, length));
            position += length;
        }
    }

    public void WriteLine(string text = "")
    {
        Write(text);
        Write("\n"u8);
    }

    public void WriteLine(ReadOnlySpan<byte> text)
    {
        Write(text);
        Write("\n"u8);
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > BufferBytes - _buffered)
        {
            Flush();
        }

        if (bytes.Length > BufferBytes)
        {
            Send(bytes);
            return;
        }

        bytes.CopyTo(_buffer.AsSpan(_buffered));
        _buffered += bytes.Length;
    }

    public void Flush()
    {
        var length = _buffered;
        _buffered = 0;
        if (length > 0)
        {
            Send(_buffer.AsSpan(0, length));
        }
    }

    public void WriteError(string text)
    {
        Flush();
        HideProgress();
        SendError(text);
    }

    public void WriteErrorLine(string text = "") => WriteError(text + "\n");

    /// <summary>Shows a progress line on standard error until the next output or error replaces it.</summary>
    public void ShowProgress(string line)
    {
        Flush();
        if (!_isWithinLine || !IsOutputTerminal)
        {
            SendError($"\r{line}\e[K");
            _showsProgress = true;
        }
    }

    public void HideProgress()
    {
        if (_showsProgress)
        {
            _showsProgress = false;
            SendError("\r\e[K");
        }
    }

    /// <summary>Asks for a line that is not shown while the user types it.</summary>
    public string ReadSecret(string prompt) => _readSecret(prompt);

    /// <summary>
    /// Returns the rest of the input. An input that cannot be read, for example a directory, counts as empty.
    /// </summary>
    public byte[] ReadToEnd()
    {
        using var rest = new MemoryStream();
        try
        {
            Input.CopyTo(rest);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return [];
        }

        return rest.ToArray();
    }

    /// <summary>Reads a line without its line break; null at the end of the input.</summary>
    /// <remarks>Reads byte by byte, because another program may read what follows the line.</remarks>
    public string? ReadLine() => _lines.Read();

    /// <summary>Reads a line, but returns null if the input ends before the line break.</summary>
    public string? ReadTerminatedLine() => _lines.Read() is { } line && !_lines.IsAtEnd ? line : null;

    /// <summary>Returns null if no folder of PATH has it. The framework would also try the working directory.</summary>
    public string? FindProgram(string name) => Environment.GetValueOrDefault("PATH", "/usr/bin:/bin").Split(':')
        .Where(Path.IsPathRooted).Select(folder => Path.Join(folder, name)).FirstOrDefault(File.Exists);

    public void Dispose()
    {
        Input.Dispose();
        _output.Dispose();
        _error.Dispose();
    }

    // Do not use the framework's console streams, because they change the terminal settings, and report success if
    // nobody reads the output. For a file, however, they are necessary: several programs may share a redirection, and
    // only the console streams move the shared position. A file stream writes at its own position.
    private static Stream OpenShared(int descriptor, Func<Stream> console)
    {
        // Windows has no descriptors.
        var stream = OperatingSystem.IsWindows() ? null : Open(descriptor, FileAccess.Write);
        return stream is { CanSeek: false } ? stream : console();
    }

    private static Stream OpenInput() =>
        OperatingSystem.IsWindows() ? Console.OpenStandardInput() : Open(0, FileAccess.Read);

    private static FileStream Open(int descriptor, FileAccess access) =>
        new(new SafeFileHandle(descriptor, ownsHandle: false), access, bufferSize: 0);

    private void Write(ReadOnlySpan<char> text)
    {
        if (ArgumentBytes.MayHoldBytes(text))
        {
            Write(ArgumentBytes.Bytes(text.ToString()));
            return;
        }

        var most = Encoding.UTF8.GetMaxByteCount(text.Length);
        if (most > BufferBytes - _buffered)
        {
            Flush();
        }

        _buffered += Encoding.UTF8.GetBytes(text, _buffer.AsSpan(_buffered));
    }

    private void SendError(string text)
    {
        try
        {
            _error.Write(ArgumentBytes.Bytes(text));
            _error.Flush();
        }
        catch (IOException)
        {
            // Nobody is left to be told.
        }
    }

    private void Send(ReadOnlySpan<byte> bytes)
    {
        HideProgress();
        _isWithinLine = bytes[^1] != (byte)'\n';
        try
        {
            _output.Write(bytes);
            _output.Flush();
        }
        catch (IOException problem) when ((problem.HResult & 0xffff) == BrokenPipeError)
        {
            throw new BrokenPipeException(problem);
        }
        catch (IOException problem)
        {
            throw new ExitException(ExitCodes.Io, $"write /dev/stdout: {problem.Message}");
        }
    }
}
