using Google.Protobuf;
using Netcd.CommandLine;
using Netcd.Proto.EtcdServer;

namespace Netcd.Ctl.Printing;

/// <summary>
/// Prints the bytes of the answers. For answers about leases, etcdctl prints only the header, because nothing else in
/// its own types for them can be marshaled. We must print the same bytes.
/// </summary>
internal sealed class ProtobufPrinter(ProgramConsole console) : Printer(console, "protobuf")
{
    public override void Grant(LeaseGrantResponse answer) => Message(answer.Header);

    public override void KeepAlive(LeaseKeepAliveResponse answer) => Message(answer.Header);

    public override void TimeToLive(LeaseTimeToLiveResponse answer, bool withKeys) => Message(answer.Header);

    public override void Leases(LeaseLeasesResponse answer) => Message(answer.Header);

    public override void Watch(WatchResponse answer)
    {
        var printed = answer.Clone();
        printed.WatchId = 0;
        printed.CancelReason = "";
        Message(printed);
    }

    protected override void Message(IMessage answer) => Console.Write(answer.ToByteArray());
}
