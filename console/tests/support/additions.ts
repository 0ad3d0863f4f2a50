import type { Cluster } from "./cluster.ts";

const uid = (digit: number) => `00000000-0000-0000-0000-00000000000${digit}`;

/** Adds what kube-registry.snap.gz lacks: owners, a damaged object and a lease. */
export async function addToRegistry(cluster: Cluster): Promise<void> {
  const metadata = (name: string, id: number, ownerKind?: string, owner?: string) => ({
    name,
    namespace: "shop",
    uid: uid(id),
    creationTimestamp: "2026-11-23T09:00:00Z",
    ownerReferences: owner ? [{ apiVersion: "apps/v1", kind: ownerKind, name: owner, uid: uid(id - 1) }] : [],
  });
  await Promise.all([
    cluster.putObject("/registry/namespaces/shop", {
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name: "shop" },
      status: { phase: "Active" },
    }),
    cluster.putObject("/registry/deployments/shop/cart", {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: metadata("cart", 1),
    }),
    cluster.putObject("/registry/replicasets/shop/cart-5d8f", {
      apiVersion: "apps/v1",
      kind: "ReplicaSet",
      metadata: metadata("cart-5d8f", 2, "Deployment", "cart"),
    }),
    cluster.putObject("/registry/pods/shop/cart-5d8f-k2x9q", {
      apiVersion: "v1",
      kind: "Pod",
      metadata: metadata("cart-5d8f-k2x9q", 3, "ReplicaSet", "cart-5d8f"),
      spec: { containers: [{ name: "cart", image: "cart:1.4" }] },
      status: { phase: "Pending" },
    }),
  ]);
  await cluster.put("/registry/configmaps/shop/torn", "k8s\0\n\x7fcut off");
  await cluster.call("lease/grant", { ID: 0x1234, TTL: 3600 });
  await cluster.put("/app/sessions/ada", "signed in", 0x1234);
}

/** With a user, the doctor warns about the open peer port. */
export async function addUser(cluster: Cluster): Promise<void> {
  await cluster.call("auth/user/add", { name: "ada", options: { no_password: true } });
  await cluster.call("auth/role/add", { name: "app" });
  await cluster.call("auth/role/grant", {
    name: "app",
    perm: { permType: "READWRITE", key: btoa("/app/"), range_end: btoa("/app0") },
  });
  await cluster.call("auth/user/grant", { user: "ada", role: "app" });
}
