using Netcd.CommandLine.Start;
using Netcd.Daemon;
using Netcd.Daemon.Process;
using Netcd.Native.Processes;
using Netcd.Native.Signals;

// Run the completions of .NET's sockets, which read the streams of other members, on the polling thread. That saves a
// hand-over for each message. The runtime reads the variable when it creates the first socket, so it must be set before
// anything else.
Environment.SetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1");

StandardDescriptors.Open();
AddressSpace.SpareIfLimited(); // Before the signals, which need a thread.
IgnoredSignals.Ignore();
InheritedSignals.Obey(NativeSignal.Interrupt, NativeSignal.Quit, NativeSignal.Terminate);
using var quit = new QuitSignal();
using var stop = new StopSignal();
var stopped = NativeSignal.IsPending(NativeSignal.Interrupt) || NativeSignal.IsPending(NativeSignal.Terminate);
NativeSignal.Unblock(NativeSignal.Hangup, NativeSignal.Interrupt, NativeSignal.Quit, NativeSignal.Terminate);
if (stopped)
{
    Thread.Sleep(Timeout.Infinite); // The handler ends the process. Nothing starts in the meantime.
}

_ = OpenFiles.RaiseLimit();
UserCertificates.Ignore();
using var memory = new MemoryReturn(TimeProvider.System, TimeSpan.FromMilliseconds(25));
return await Launcher.RunAsync(args);
