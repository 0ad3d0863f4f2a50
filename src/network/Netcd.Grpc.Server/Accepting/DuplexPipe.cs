using System.IO.Pipelines;

namespace Netcd.Grpc.Server.Accepting;

internal sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
