namespace Netcd.Web.Gateway;

/// <summary>The rest of a long body is not read, because there are too many others.</summary>
internal sealed class RefusedBodyException() : Exception("too many long bodies");
