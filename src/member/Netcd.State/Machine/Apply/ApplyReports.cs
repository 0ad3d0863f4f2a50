using Netcd.State.Machine.Auth;
using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Membership;

namespace Netcd.State.Machine.Apply;

/// <summary>Who is told what the entries do. No result depends on them.</summary>
/// <param name="Steps">Measures transactions.</param>
/// <param name="AuthLog">Logs changes of users and roles.</param>
/// <param name="ClusterLog">Logs changes of members, alarms and versions.</param>
/// <param name="Keys">Lists the keys that each entry writes, for the access log.</param>
public sealed record ApplyReports(ITxnSteps Steps, AuthLog? AuthLog, ClusterLog? ClusterLog, WrittenKeys? Keys);
