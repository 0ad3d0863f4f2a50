using Netcd.Inspect.Cluster.Objects;
using static Netcd.Inspect.Cluster.Columns.ColumnLayouts;

namespace Netcd.Inspect.Cluster.Columns;

/// <summary>Columns for services, and for the kinds that route traffic to pods.</summary>
internal static class NetworkColumns
{
    private const int ItemsShownMax = 3;

    public static ColumnLayout? Find(string kind) => kind switch
    {
        "Service" => new("NAME|TYPE|CLUSTER-IP|EXTERNAL-IP|PORT(S)|AGE|+SELECTOR", Service),
        "Endpoints" => new("NAME|ENDPOINTS|AGE", (item, now) => [Name(item), Addresses(item), AgeOf(item, now)]),
        "EndpointSlice" => new("NAME|ADDRESSTYPE|PORTS|ENDPOINTS|AGE", EndpointSlice),
        "Ingress" => new("NAME|CLASS|HOSTS|ADDRESS|PORTS|AGE", Ingress),
        "IngressClass" => new("NAME|CONTROLLER|PARAMETERS|AGE", IngressClass),
        "NetworkPolicy" => new(
            "NAME|POD-SELECTOR|AGE",
            (item, now) => [Name(item), CellText.Selector(item["spec"]["podSelector"]), AgeOf(item, now)]),
        "ServiceCIDR" => new(
            "NAME|CIDRS|AGE",
            (item, now) => [Name(item), Join(item["spec"]["cidrs"].Items), AgeOf(item, now)]),
        "IPAddress" => new("NAME|PARENTREF", (item, _) => [Name(item), ParentReference(item["spec"]["parentRef"])]),
        _ => null,
    };

    /// <summary>Formats a service's ports as port:nodePort/protocol.</summary>
    public static string Ports(ObjectPart service) =>
        string.Join(',', service["spec"]["ports"].Items.Select(port =>
            port["nodePort"].Number > 0
                ? $"{port["port"].Text}:{port["nodePort"].Text}/{port["protocol"].Text}"
                : $"{port["port"].Text}/{port["protocol"].Text}"))
        is { Length: > 0 } ports ? ports : CellText.None;

    private static string[] Service(ObjectPart item, DateTimeOffset now)
    {
        var spec = item["spec"];
        return
        [
            Name(item), spec["type"].Text, spec["clusterIPs"].Items.FirstOrDefault().TextOr(CellText.None),
            ExternalAddress(item), Ports(item), AgeOf(item, now), CellText.Labels(spec["selector"]),
        ];
    }

    private static string ExternalAddress(ObjectPart service)
    {
        var external = service["spec"]["externalIPs"].Items;
        return service["spec"]["type"].Text switch
        {
            "ClusterIP" or "NodePort" => Join(external) is { Length: > 0 } addresses ? addresses : CellText.None,
            "LoadBalancer" => string.Join(
                ',', LoadBalancers(service).Concat(external.Select(address => address.Text)))
                is { Length: > 0 } addresses ? addresses : "<pending>",
            "ExternalName" => service["spec"]["externalName"].Text,
            _ => Age.Unknown,
        };
    }

    private static IEnumerable<string> LoadBalancers(ObjectPart item) =>
        item["status"]["loadBalancer"]["ingress"].Items
            .Select(ingress => ingress["ip"].TextOr(ingress["hostname"].Text))
            .Where(address => address.Length > 0)
            .Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal);

    private static string Addresses(ObjectPart endpoints)
    {
        var addresses = endpoints["subsets"].Items.SelectMany(subset =>
        {
            var hosts = subset["addresses"].Items.Select(address => address["ip"].Text).ToList();
            return subset["ports"].Count == 0
                ? hosts
                : subset["ports"].Items.SelectMany(port =>
                    hosts.Select(host => CellText.HostPort(host, port["port"].Text)));
        });
        return endpoints["subsets"].Count == 0 ? CellText.None : CellText.First(addresses, ItemsShownMax, "");
    }

    private static string[] EndpointSlice(ObjectPart item, DateTimeOffset now)
    {
        var ports = item["ports"].Items.Select(port => port["port"].TextOr(port["name"].TextOr("*")));
        var addresses = item["endpoints"].Items.SelectMany(endpoint => endpoint["addresses"].Items)
            .Select(address => address.Text);
        return
        [
            Name(item), item["addressType"].Text, CellText.First(ports, ItemsShownMax, CellText.Unset),
            CellText.First(addresses, ItemsShownMax, CellText.Unset), AgeOf(item, now),
        ];
    }

    private static string[] Ingress(ObjectPart item, DateTimeOffset now)
    {
        var spec = item["spec"];
        var hosts = spec["rules"].Items.Select(rule => rule["host"].Text).Where(host => host.Length > 0);
        return
        [
            Name(item), spec["ingressClassName"].TextOr(CellText.None), CellText.First(hosts, ItemsShownMax, "*"),
            string.Join(',', LoadBalancers(item)), spec["tls"].Count > 0 ? "80, 443" : "80", AgeOf(item, now),
        ];
    }

    private static string[] IngressClass(ObjectPart item, DateTimeOffset now)
    {
        var parameters = item["spec"]["parameters"];
        var group = parameters["apiGroup"].Text is { Length: > 0 } name ? $".{name}" : "";
        return
        [
            Name(item), item["spec"]["controller"].Text,
            parameters.Exists ? $"{parameters["kind"].Text}{group}/{parameters["name"].Text}" : CellText.None,
            AgeOf(item, now),
        ];
    }

    private static string ParentReference(ObjectPart parent)
    {
        if (!parent.Exists)
        {
            return CellText.None;
        }

        var group = parent["group"].Text is { Length: > 0 } name ? $".{name}" : "";
        var space = parent["namespace"].Text is { Length: > 0 } given ? $"/{given}" : "";
        return $"{parent["resource"].Text}{group}{space}/{parent["name"].Text}";
    }

    private static string Join(IEnumerable<ObjectPart> texts) => string.Join(',', texts.Select(text => text.Text));
}
