using Netcd.CommandLine;
using Netcd.Ctl;
using Netcd.Native.Signals;

IgnoredSignals.Ignore();
return await EtcdctlProgram.RunAsync(ArgumentBytes.OfProcess(args), ProgramConsole.OfProcess());
