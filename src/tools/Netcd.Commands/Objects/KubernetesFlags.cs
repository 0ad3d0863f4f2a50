using Netcd.CommandLine;
using Netcd.CommandLine.Flags;

namespace Netcd.Commands.Objects;

/// <summary>Flags that several commands of <c>k8s</c> have.</summary>
internal static class KubernetesFlags
{
    public const string Prefix = "prefix";
    public const string Revision = "rev";

    private const string Namespace = "namespace";
    private const string AllNamespaces = "all-namespaces";
    private const string DefaultNamespace = "default";

    public static void AddCommon(FlagSet flags)
    {
        flags.String(Prefix, "", "the API server's --etcd-prefix (empty: find it, usually /registry)");
        KindsFlag.AddTo(flags);
        EncryptionFlag.AddTo(flags);
    }

    public static void AddRevision(FlagSet flags) =>
        flags.Int64(Revision, 0, "read the objects as they were at this revision (0: now)");

    /// <summary>Adds kubectl's namespace flags. Without them, commands read the namespace <c>default</c>.</summary>
    public static void AddNamespace(FlagSet flags)
    {
        flags.String(Namespace, DefaultNamespace, "the namespace to read", 'n');
        flags.Bool(AllNamespaces, false, "read all namespaces", 'A');
    }

    /// <summary>Returns the namespace that the flags name; empty for all namespaces.</summary>
    public static string ReadNamespace(Invocation invocation) =>
        invocation.Bool(AllNamespaces) ? "" : invocation.Text(Namespace);

    public static void AddOneNamespace(FlagSet flags) => flags.String(Namespace, "", "the namespace (required)", 'n');

    public static string ReadOneNamespace(Invocation invocation) =>
        invocation.Text(Namespace) is { Length: > 0 } space && !space.Contains('/', StringComparison.Ordinal)
            ? space
            : throw new ExitException(ExitCodes.BadArguments, "name one namespace with -n");

    /// <summary>Adds flags for commands that read all namespaces unless one is named. They accept -A too.</summary>
    public static void AddOptionalNamespace(FlagSet flags)
    {
        flags.String(Namespace, "", "the namespace to read (empty: all of them)", 'n');
        flags.Bool(AllNamespaces, false, "read all namespaces", 'A').IsHidden = true;
    }
}
