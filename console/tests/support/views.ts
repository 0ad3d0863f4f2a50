// Every page and tab of the console, with texts that it must show for kube-registry.snap.gz.
export interface View {
  name: string;
  path: string;
  /** For a cluster, after `addToRegistry` and `addUser`. */
  shows: string[];
  /** For Go etcd, if that differs. */
  goShows?: string[];
  /** For the snapshot itself, if that differs. */
  fileShows?: string[];
}

export const pod = "/registry/pods/logging/fluentd-x7k2p";

export const views: View[] = [
  {
    name: "overview",
    path: "/",
    shows: ["1 of 1 answer", "etcd-1 leads", "netcd 0."],
    goShows: ["1 of 1 answer", "etcd-1 leads", "Go etcd 3."],
    fileShows: ["is a snapshot", "241", "269"],
  },
  { name: "keys", path: "/keys?prefix=/registry/", shows: ["clusterroles/ 71"] },
  { name: "keys-search", path: "/keys?text=fluentd", shows: [pod, "found"] },
  { name: "key-yaml", path: `/keys?key=${pod}`, shows: ["nodeName: logging.machine.vm", "revision 265"] },
  { name: "key-json", path: `/keys?key=${pod}&format=json`, shows: ['"nodeName": "logging.machine.vm"'] },
  { name: "key-hex", path: `/keys?key=${pod}&format=hex`, shows: ["000000 6b 38 73 00"] },
  { name: "key-history", path: `/keys?key=${pod}&tab=history`, shows: ["Revision 215", '"Pending" -> "Running"'] },
  { name: "key-sides", path: `/keys?key=${pod}&tab=history&a=263&b=264`, shows: ["phase: Pending", "phase: Running"] },
  { name: "objects", path: "/kubernetes?namespace=logging", shows: ["fluentd-x7k2p", "Running", "10.244.0.7"] },
  {
    name: "object",
    path: "/kubernetes?key=/registry/secrets/logging/db-password",
    shows: ["kind: Secret", "What looks secret is hidden"],
  },
  {
    name: "owners",
    path: "/kubernetes?view=owners",
    shows: ["Deployment cart", "ReplicaSet cart-5d8f", "Pod cart-5d8f-k2x9q"],
    fileShows: ["No object has an owner"],
  },
  { name: "secrets", path: "/kubernetes?view=secrets", shows: ["In plain text: 1 of 1 secret.", "db-password"] },
  { name: "ports", path: "/kubernetes?view=ports", shows: ["30601", "kibana"] },
  {
    name: "problems",
    path: "/kubernetes?view=problems",
    shows: ["undecodable", "torn"],
    fileShows: ["No problems in 241 objects."],
  },
  { name: "time", path: "/time?a=263&b=269", shows: [pod, "/registry/pods/default/web-1", "deleted"] },
  {
    name: "time-sides",
    path: `/time?a=263&b=269&key=${pod}`,
    shows: ["phase: Pending", "phase: Running", "tier: node"],
  },
  {
    name: "time-restore",
    path: "/time?view=restore&prefix=/registry/pods/default/",
    shows: ["2 keys can be restored.", "/registry/pods/default/web-2"],
    fileShows: ["This console has no cluster to write to"],
  },
  {
    name: "time-revert",
    path: "/time?view=revert&prefix=/registry/pods/&rev=263",
    shows: ["to revision 263", pod, "/registry/pods/default/web-1"],
    fileShows: ["This console has no cluster to write to"],
  },
  {
    name: "live",
    path: "/live?change=deleted",
    shows: ["/registry/pods/default/web-1", "/registry/pods/default/web-2"],
  },
  { name: "space", path: "/space?prefix=/registry/", shows: ["clusterroles/", "71", "Changes most"] },
  {
    name: "clients",
    path: "/clients",
    shows: ["Requests/s", "127.0.0.1:"],
    goShows: ["This page needs netcd"],
    fileShows: ["Only a running cluster has clients"],
  },
  { name: "leases", path: "/access", shows: ["0000000000001234", "60 min"], fileShows: ["Granted"] },
  {
    name: "users",
    path: "/access?view=users",
    shows: ["ada", "read and write the prefix /app/"],
    fileShows: ["There are no users"],
  },
];
