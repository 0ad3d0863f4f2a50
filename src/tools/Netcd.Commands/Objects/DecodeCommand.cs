using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Commands.Objects.Output;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Commands.Objects;

/// <summary><c>k8s decode</c>: a filter that turns a stored value into YAML or JSON.</summary>
internal static class DecodeCommand
{
    private const string KeyFlag = "etcd-key";

    // The envelope around protobuf ends with an empty content type. If a newline follows, etcdctl get has added it.
    private static ReadOnlySpan<byte> EndOfEnvelope => [0x22, 0, (byte)'\n'];

    public static Command Create()
    {
        var command = new Command("decode", "Prints a stored value from standard input as YAML")
        {
            Description = "Reads one value from standard input, as the API server stores it, and prints the object.",
            Arguments = ArgumentRule.None,
            Run = Run,
        };
        ObjectFormats.AddTo(command.Flags, "yaml or json");
        command.Flags.String(KeyFlag, "", "the value's key in etcd, which is needed to decrypt aesgcm");
        return command;
    }

    private static Task Run(Invocation invocation)
    {
        var format = ObjectFormats.Read(invocation, ObjectFormat.Yaml, ObjectFormat.Json);
        var console = invocation.Console;
        var value = Decrypt(invocation, console.ReadToEnd());
        var length = value.AsSpan().EndsWith(EndOfEnvelope) ? value.Length - 1 : value.Length;
        var stored = ObjectReader.ReadChecked(value.AsMemory(0, length), KindsFlag.Read(invocation), out var damage);
        if (stored is null)
        {
            throw new ExitException(
                ExitCodes.InvalidInput, $"these {value.Length} bytes are not a value that an API server stored");
        }

        if (stored.Content is null)
        {
            var label = stored.Encryption is { } encryption ? EncryptionText.Of(encryption) : "unknown provider";
            throw new ExitException(ExitCodes.InvalidInput, $"the API server encrypted this value: {label}");
        }

        // What is left of a damaged object helps to repair it, but must not pass for the object.
        Print(console, stored, format);
        return damage is null
            ? Task.CompletedTask
            : throw new ExitException(
                ExitCodes.InvalidInput, $"the API server cannot decode this value: {VisibleText.Of(damage)}");
    }

    private static void Print(ProgramConsole console, StoredObject stored, ObjectFormat format)
    {
        if (format == ObjectFormat.Yaml)
        {
            console.Write(StorageRemarks.Of(stored));
            console.WriteYaml(stored.Content);
            return;
        }

        if (!stored.IsKnownKind)
        {
            console.WriteErrorLine("warning: the kind is unknown, so its fields have numbers instead of names");
        }

        using var json = new StringWriter();
        JsonText.Write(stored.Content, json);
        console.WriteJson(json.ToString());
    }

    private static byte[] Decrypt(Invocation invocation, byte[] value)
    {
        if (EncryptionFlag.Read(invocation) is not { } config)
        {
            return value;
        }

        // A newline at the end may be etcdctl's, or the last encrypted byte.
        var stored = new StoredKey(ArgumentBytes.Bytes(invocation.Text(KeyFlag)), value, 0, 0, 0, 0);
        var result = config.Decrypt(stored);
        if (result.DecryptionProblem is not null && value is [.. var rest, (byte)'\n'])
        {
            result = config.Decrypt(stored with { Value = rest });
        }

        return result.DecryptionProblem is not { } problem
            ? result.Readable.ToArray()
            : throw new ExitException(
                ExitCodes.InvalidInput,
                stored.Key.IsEmpty && value.AsSpan().StartsWith("k8s:enc:aesgcm:"u8)
                    ? $"aesgcm ties a value to its key in etcd: name that key with --{KeyFlag}"
                    : $"cannot decrypt this value: {problem}");
    }
}
