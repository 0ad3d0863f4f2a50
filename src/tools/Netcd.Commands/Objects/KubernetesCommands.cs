using Netcd.CommandLine;

namespace Netcd.Commands.Objects;

/// <summary>The commands that show what the Kubernetes API server stores in etcd.</summary>
public static class KubernetesCommands
{
    private const string Description = """
        Reads the objects of a Kubernetes cluster from etcd, without the API server. Kinds have the same names as in
        kubectl: pods, po, deployments.apps, all. Only etcdctl k8s restore writes to etcd.
        """;

    /// <param name="open">Opens the store that the commands read.</param>
    /// <param name="time">The clock for ages; null for the system's clock.</param>
    /// <param name="second">Opens a second store to compare with; null if the program cannot.</param>
    public static Command Create(StoreOpener open, TimeProvider? time = null, StoreOpener? second = null)
    {
        time ??= TimeProvider.System;
        var command = new Command("k8s <subcommand>", "Shows the Kubernetes objects in etcd")
        {
            Description = Description,
            IsAddition = true,
        };
        KubernetesFlags.AddCommon(command.PersistentFlags);
        return command.Add(
            TourCommand.Create(open, time),
            ObjectGetCommand.Create(open, time),
            ObjectTreeCommand.Create(open, time),
            PlaceListCommand.Create(open),
            ObjectDiffCommand.Create(open, second),
            ObjectTopCommand.Create(open),
            ClusterCheckCommand.Create(open, time),
            SecretAuditCommand.Create(open),
            ExportCommand.Create(open),
            HelmCommand.Create(open),
            DecodeCommand.Create(),
            EncodeCommand.Create());
    }
}
