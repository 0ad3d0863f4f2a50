using Netcd.Base;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Commands.Objects;
using Netcd.Ctl.Session;
using Netcd.Inspect.Values;
using Netcd.Kubernetes;
using Netcd.Proto.Mvcc;

namespace Netcd.Ctl.Commands.Kv;

/// <summary>Lets the user change a value in an editor.</summary>
internal static class EditCommand
{
    private const string Description = """
        Opens the value of a key in $EDITOR (vi by default), and writes it back unless the key was changed in the
        meantime. The key keeps its lease.

        Objects of Kubernetes are edited as YAML and stored in their original encoding.
        If YAML would change other data of a JSON object, its JSON text is edited instead.
        The API server does not check them. Their kind, API version, name and namespace cannot be changed.
        """;

    public static Command Create()
    {
        var command = new Command("edit <key>", "Edits the value of a key")
        {
            Description = Description,
            IsAddition = true,
            Complete = static (_, _) => [],
            Run = RunAsync,
        };
        KindsFlag.AddTo(command.Flags);
        return command;
    }

    private static async Task RunAsync(Invocation invocation)
    {
        if (invocation.Arguments is not [{ Length: > 0 } argument])
        {
            throw Arguments.Bad("edit needs one key as argument");
        }

        var kinds = KindsFlag.Read(invocation);
        await CommandSession.RunAsync(invocation, async session =>
        {
            var client = await session.ConnectTimedAsync();
            var key = Arguments.Key(argument);
            var stored = (await client.Kv.GetAsync(key)).Kvs.FirstOrDefault()
                ?? throw new ExitException(ExitCodes.Error, "the key does not exist");
            var value = Read(stored, kinds);
            using var file = EditedFile.Create(value.Text, value.Extension);
            var text = await file.EditAsync(session.Console);
            if (value.IsSame(text))
            {
                file.Release();
                session.Console.WriteLine("no changes");
                return;
            }

            await WriteAsync(client, stored, Encode(value, text, file), file);
            file.Release();
            session.Console.WriteLine("OK");
            if (value.IsObject)
            {
                session.Console.WriteErrorLine("warning: the API server has not checked the object");
            }
        });
    }

    private static EditableValue Read(KeyValue stored, KindTable kinds)
    {
        try
        {
            return EditableValue.Read(stored.Key.Memory, stored.Value.Memory, kinds);
        }
        catch (ObjectFormatException problem)
        {
            throw new ExitException(ExitCodes.Error, problem.Message);
        }
    }

    private static ReadOnlyMemory<byte> Encode(EditableValue value, string text, EditedFile file)
    {
        try
        {
            return value.Encode(text);
        }
        catch (ObjectFormatException problem)
        {
            throw file.Kept(ExitCodes.InvalidInput, $"nothing was written: {VisibleText.Of(problem.Message)}");
        }
    }

    private static async Task WriteAsync(
        EtcdClient client, KeyValue stored, ReadOnlyMemory<byte> value, EditedFile file)
    {
        bool isWritten;
        try
        {
            var answer = await client.Kv.Txn()
                .If(Cmp.ModRevision(stored.Key).EqualTo(stored.ModRevision))
                .Then(Op.Put(stored.Key, value, new PutOptions { IgnoreLease = true }))
                .CommitAsync();
            isWritten = answer.Succeeded;
        }
        catch (EtcdException problem)
        {
            throw file.Kept(ExitCodes.Error, problem.Message);
        }

        if (!isWritten)
        {
            throw file.Kept(
                ExitCodes.Error, "nothing was written, because somebody else changed the key in the meantime");
        }
    }
}
