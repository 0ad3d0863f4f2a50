using System.Text;
using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Kubernetes;

namespace Netcd.Commands.Objects;

/// <summary><c>k8s encode</c>: a filter that turns YAML or JSON into a value as the API server stores it.</summary>
internal static class EncodeCommand
{
    private const string EncodingFlag = "encoding";
    private const string ProtobufName = "protobuf";
    private const string JsonName = "json";
    private const string CborName = "cbor";

    private const string Description = """
        Reads an object as YAML or JSON from standard input, and writes the bytes that the API server would store.
        Pipe them into "etcdctl put KEY" to write the object.
        It does not check the object as the API server would, so prefer kubectl apply whenever it works.
        """;

    public static Command Create()
    {
        var command = new Command("encode", "Writes an object from standard input as the API server stores it")
        {
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = Run,
        };
        command.Flags.String(
            EncodingFlag, "", "protobuf, json or cbor (empty: protobuf for known kinds, JSON for others)");
        return command;
    }

    private static Task Run(Invocation invocation)
    {
        var kinds = KindsFlag.Read(invocation);
        try
        {
            var text = ReadText(invocation.Console);
            if (YamlText.Read(text) is not JsonObject content)
            {
                throw new ObjectFormatException("standard input does not contain an object");
            }

            var isKnown = CheckKind(new ObjectPart(content), kinds);
            var encoding = ReadEncoding(invocation) ?? UsualEncoding(text, content, kinds);
            invocation.Console.Write(ObjectWriter.Write(content, encoding, kinds, StorageRemarks.ReadRelease(text)));
            if (!isKnown)
            {
                invocation.Console.WriteErrorLine(
                    "warning: the kind is unknown in this API version, so only its metadata was checked");
            }

            return Task.CompletedTask;
        }
        catch (ObjectFormatException problem)
        {
            throw new ExitException(ExitCodes.InvalidInput, VisibleText.Of(problem.Message));
        }
    }

    private static string ReadText(ProgramConsole console)
    {
        try
        {
            return SavedText.Decode(
                console.ReadToEnd(),
                    new UTF8Encoding(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true));
        }
        catch (DecoderFallbackException)
        {
            throw new ObjectFormatException("standard input is neither UTF-8 nor UTF-16");
        }
    }

    // Refuses lists and misspelled kinds. Returns whether the table has the kind.
    private static bool CheckKind(ObjectPart content, KindTable kinds)
    {
        var (apiVersion, kind) = (content["apiVersion"].Text, content["kind"].Text);
        if (kind.EndsWith("List", StringComparison.Ordinal)
            && content["items"].Exists
            && !content["metadata"]["name"].Exists)
        {
            throw new ObjectFormatException("a list is not stored as one value: encode each of its items");
        }

        if (kinds.Kinds.Contains((apiVersion, kind)))
        {
            return true;
        }

        var (version, name) = kinds.Kinds.FirstOrDefault(known =>
            known.ApiVersion.Equals(apiVersion, StringComparison.OrdinalIgnoreCase)
            && known.Kind.Equals(kind, StringComparison.OrdinalIgnoreCase));
        return name is null
            ? false
            : throw new ObjectFormatException($"there is no kind {kind} in {apiVersion}: use {name} in {version}");
    }

    private static ValueEncoding? ReadEncoding(Invocation invocation) =>
        invocation.Text(EncodingFlag) switch
        {
            "" => null,
            ProtobufName => ValueEncoding.Protobuf,
            JsonName => ValueEncoding.Json,
            CborName => ValueEncoding.Cbor,
            var other => throw new ExitException(
                ExitCodes.BadArguments, $"unknown encoding '{other}': use {ProtobufName}, {JsonName} or {CborName}"),
        };

    private static ValueEncoding UsualEncoding(string text, JsonObject content, KindTable kinds)
    {
        // Only protobuf has numbers in place of names.
        var names = content.Select(member => member.Key).Except(["apiVersion", "kind", "metadata"]).ToList();
        if (StorageRemarks.SayProtobuf(text)
            || (names.Count > 0 && names.TrueForAll(name => name.All(char.IsAsciiDigit))))
        {
            return ValueEncoding.Protobuf;
        }

        // The API server stores definitions of custom resources and API services as JSON, like custom resources.
        var apiVersion = $"{content["apiVersion"]}";
        return kinds.Kinds.Contains((apiVersion, $"{content["kind"]}"))
            && apiVersion.Split('/')[0] is not ("apiextensions.k8s.io" or "apiregistration.k8s.io")
            ? ValueEncoding.Protobuf
            : ValueEncoding.Json;
    }
}
