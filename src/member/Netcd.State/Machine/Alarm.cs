using Netcd.Base;
using Netcd.State.Machine.Requests;

namespace Netcd.State.Machine;

/// <summary>A raised alarm.</summary>
public readonly record struct Alarm(MemberId Member, AlarmType Type);
