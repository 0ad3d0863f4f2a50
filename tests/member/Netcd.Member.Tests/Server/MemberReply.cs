namespace Netcd.Server.Tests;

internal sealed record MemberReply(Refusal Refusal, long Revision, byte[] Body, bool IsApplied);
