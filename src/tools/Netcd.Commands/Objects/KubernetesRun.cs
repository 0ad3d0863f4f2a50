using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Commands.Objects;

/// <summary>Runs the body of a command that reads the API server's registry.</summary>
internal static class KubernetesRun
{
    public static Task RunAsync(
        Invocation invocation, StoreOpener open, Func<ClusterRegistry, CancellationToken, Task> body) =>
        RunAsync(invocation, open, (registry, _, cancellation) => body(registry, cancellation));

    /// <summary>The same for a body that also gets the store's files; null for a running cluster.</summary>
    public static Task RunAsync(
        Invocation invocation, StoreOpener open, Func<ClusterRegistry, IRawStore?, CancellationToken, Task> body)
    {
        var kinds = KindsFlag.Read(invocation);
        IStoreReader? store = null;
        return InspectionRun.RunAsync(
            invocation, async opened => store = await open(opened), async (reader, cancellation) =>
        {
            await using var decrypting = new DecryptingReader(reader, EncryptionFlag.Read(invocation));
            await body(await OpenAsync(invocation, decrypting, kinds, cancellation), store as IRawStore, cancellation);
            decrypting.RequireAllDecrypted();
        });
    }

    /// <summary>Returns the registry in a store, at the prefix and the revision that the flags name.</summary>
    public static Task<ClusterRegistry> OpenAsync(
        Invocation invocation, IStoreReader reader, KindTable kinds, CancellationToken cancellation)
    {
        // In commands that compare two revisions, this flag contains text.
        var revision = invocation.Flags.Find(KubernetesFlags.Revision)?.Value is IntegerValue one ? one.Value : 0;
        var prefix = invocation.Changed(KubernetesFlags.Prefix) ? invocation.Text(KubernetesFlags.Prefix) : null;
        return ClusterRegistry.OpenAsync(reader, prefix, kinds, revision, cancellation);
    }

    /// <summary>
    /// Prints a message in kubectl's words, because scripts search for them. The caller throws the result.
    /// </summary>
    public static ExitException Fail(ProgramConsole console, string message)
    {
        console.WriteErrorLine(message);
        return new ExitException(ExitCodes.Error);
    }
}
