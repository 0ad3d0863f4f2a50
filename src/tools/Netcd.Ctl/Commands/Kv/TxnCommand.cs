using Netcd.CommandLine;
using Netcd.Ctl.Session;
using Netcd.Proto.EtcdServer;

namespace Netcd.Ctl.Commands.Kv;

/// <summary>
/// Reads a transaction line by line: comparisons, the operations to run if all comparisons hold, and the operations to
/// run otherwise. An empty line ends each part, and the end of a script ends the operations; source:
/// etcdctl/ctlv3/command/txn_command.go.
/// </summary>
internal static class TxnCommand
{
    public static Command Create()
    {
        var command = new Command("txn [options]", "Txn processes all the requests in one transaction")
        {
            Run = RunAsync,
        };
        command.Flags.Bool("interactive", false, "Input transaction in interactive mode", 'i');
        return command;
    }

    private static async Task RunAsync(Invocation invocation)
    {
        if (invocation.Arguments.Count != 0)
        {
            throw Arguments.Bad("txn command does not accept argument");
        }

        await CommandSession.RunAsync(invocation, async session =>
        {
            var client = await session.ConnectAsync();
            var request = new TxnRequest();
            Prompt(invocation, "compares:");
            request.Compare.AddRange(ReadLines(invocation.Console, isEndNeeded: true).Select(TxnCompare.Parse));
            Prompt(invocation, "success requests (get, put, del):");
            request.Success.AddRange(ReadRequests(invocation));
            if (request.Success.Count == 0 && invocation.Console.IsInputAtEnd)
            {
                throw EndOfInput();
            }

            Prompt(invocation, "failure requests (get, put, del):");
            request.Failure.AddRange(ReadRequests(invocation));
            session.Printer.Txn(await client.Kv.TxnAsync(request));
        });
    }

    private static void Prompt(Invocation invocation, string text)
    {
        if (invocation.Bool("interactive"))
        {
            invocation.Console.WriteLine(text);
            invocation.Console.Flush();
        }
    }

    // At a terminal, the end of the input means that the user gave up.
    private static IEnumerable<RequestOp> ReadRequests(Invocation invocation) =>
        ReadLines(invocation.Console, isEndNeeded: invocation.Console.IsInputTerminal)
            .Select(line => TxnLine.Parse(line, invocation));

    // Each line is parsed before the next one is read, so that the user sees a mistake at once.
    private static IEnumerable<string> ReadLines(ProgramConsole console, bool isEndNeeded)
    {
        while (true)
        {
            var line = isEndNeeded ? console.ReadTerminatedLine() : console.ReadLine();
            if (line is null && isEndNeeded)
            {
                throw EndOfInput();
            }

            if (string.IsNullOrWhiteSpace(line))
            {
                yield break;
            }

            yield return line.Trim();
        }
    }

    private static ExitException EndOfInput() => new(ExitCodes.InvalidInput, "EOF");
}
