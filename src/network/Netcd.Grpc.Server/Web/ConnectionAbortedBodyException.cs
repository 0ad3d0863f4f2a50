namespace Netcd.Grpc.Server.Web;

/// <summary>The client disconnected before the end of its request.</summary>
internal sealed class ConnectionAbortedBodyException() : IOException("the client aborted the request");
