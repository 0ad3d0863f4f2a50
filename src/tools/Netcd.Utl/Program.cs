using Netcd.CommandLine;
using Netcd.Native.Signals;
using Netcd.Utl;

IgnoredSignals.Ignore();
using var console = ProgramConsole.OfProcess();
return await UtlProgram.RunAsync(ArgumentBytes.OfProcess(args), console);
