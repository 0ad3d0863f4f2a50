using System.Text;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Start;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Kubernetes;

namespace Netcd.Commands.Objects;

/// <summary>The flag <c>--encryption-config</c>, which names the file with the API server's keys.</summary>
public static class EncryptionFlag
{
    public const string Name = "encryption-config";
    private const int FileBytesMax = 1 << 20;

    public static void AddTo(FlagSet flags) =>
        flags.String(Name, "", "the file of the API server's --encryption-provider-config, to decrypt values");

    /// <summary>
    /// Reads the file, which may be a pipe. Returns null if the flag is not set. Open the store first, because
    /// <c>--node</c> sets the flag then.
    /// </summary>
    public static EncryptionConfig? Read(Invocation invocation)
    {
        var path = invocation.Text(Name);
        if (path.Length == 0)
        {
            return null;
        }

        OpenSsl.Require();
        try
        {
            using var file = File.OpenRead(path);
            var content = new byte[FileBytesMax];
            var length = file.ReadAtLeast(content, content.Length, throwOnEndOfStream: false);
            return length < content.Length
                ? EncryptionConfig.Parse(path, SavedText.Decode(content.AsSpan(0, length), Encoding.UTF8))
                : throw new ObjectFormatException("the file is too long for an EncryptionConfiguration");
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ObjectFormatException)
        {
            var (code, text) = problem is ObjectFormatException
                ? (ExitCodes.InvalidInput, $"{path}: {VisibleText.Of(problem.Message)}")
                : (ExitCodes.Io, FileErrors.TextOfRead(path, problem));

            // A file that was only found on this machine must not keep a command from reading the other objects.
            var writes = invocation.Flags.Find(Consent.Flag) is not null;
            invocation.Console.WriteErrorLine(invocation.Changed(Name) || writes
                ? throw new ExitException(code, text)
                : $"Warning: encrypted objects cannot be read: {text}");
            return null;
        }
    }
}
