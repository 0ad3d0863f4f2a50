using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Ctl;

/// <summary>netcd's etcdctl with real etcd.</summary>
[StartsEarly]
public sealed class CtlOnGoScriptTests() : CtlScriptTests(CtlTool.Netcd, ServerKind.Go);
