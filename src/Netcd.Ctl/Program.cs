using Netcd.CommandLine;
using Netcd.CommandLine.Start;
using Netcd.Ctl;
using Netcd.Native.Signals;

IgnoredSignals.Ignore();
UserCertificates.Ignore();
return await EtcdctlProgram.RunAsync(ArgumentBytes.OfProcess(args), ProgramConsole.OfProcess());
