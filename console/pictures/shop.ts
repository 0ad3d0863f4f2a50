// An application for the pictures, because nearly all pods of kube-registry.snap.gz wait for a node.
import type { Cluster } from "../tests/support/cluster.ts";

export const deployment = "/registry/deployments/shop/cart";

const metadata = (name: string, hours: number) => ({
  name,
  namespace: "shop",
  creationTimestamp: new Date(Date.now() - hours * 3600_000).toISOString().replace(/\.\d+/, ""),
});

const managedFields = [{ manager: "helm", operation: "Update", fieldsV1: { "f:spec": { "f:replicas": {} } } }];

const pods = [
  "cart-7c9f4-b8m2t",
  "cart-7c9f4-q5wzn",
  "catalog-6d7b8-4hjkc",
  "catalog-6d7b8-t7x2v",
  "checkout-58f9d-lp6rs",
  "checkout-58f9d-zn4bw",
  "frontend-b47c6-2kq8d",
  "frontend-b47c6-9vmxf",
  "frontend-b47c6-hw5jt",
  "mailer-79d5c-r6ngp",
  "postgres-0",
  "postgres-1",
  "redis-0",
  "search-84b6f-c2dls",
];

function putPod(cluster: Cluster, name: string, index: number) {
  const fails = name.startsWith("mailer");
  const state = fails ? { waiting: { reason: "CrashLoopBackOff" } } : { running: {} };
  return cluster.putObject(`/registry/pods/shop/${name}`, {
    apiVersion: "v1",
    kind: "Pod",
    metadata: metadata(name, name.startsWith("cart") ? 0.1 : 19 * name.length),
    spec: { nodeName: `node-${(index % 3) + 1}`, containers: [{ name: "main", image: "main" }] },
    status: {
      phase: "Running",
      podIP: `10.244.${(index % 3) + 1}.${11 + index * 3}`,
      containerStatuses: [{ name: "main", ready: !fails, restartCount: fails ? 12 : 0, state }],
    },
  });
}

/** Returns the revisions before and after a rollout. */
export async function addShop(cluster: Cluster): Promise<[number, number]> {
  const [labels, cart] = [{ app: "cart" }, { ...metadata("cart", 900), labels: { app: "cart", team: "checkout" } }];
  const putDeployment = (replicas: number, image: string, limits: object) =>
    cluster.putObject(deployment, {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { ...cart, managedFields },
      spec: {
        replicas,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [{ name: "cart", image, resources: { limits } }] } },
      },
    });
  const put = (kind: string, resource: string, name: string) =>
    cluster.putObject(`/registry/${resource}/shop/${name}`, { apiVersion: "v1", kind, metadata: metadata(name, 900) });
  const oldPod = "cart-5d8f6-k2x9q";

  await cluster.putObject("/registry/namespaces/shop", {
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name: "shop" },
  });
  for (const [index, name] of [oldPod, ...pods.slice(2)].entries()) await putPod(cluster, name, index + 1);
  for (const name of ["cart", "catalog", "frontend"]) await put("Service", "services/specs", name);
  await put("ConfigMap", "configmaps", "prices");
  await put("Secret", "secrets", "postgres");
  const before = await putDeployment(1, "cart:1.4", { memory: "256Mi" });
  await putDeployment(2, "cart:1.4", { memory: "256Mi" });
  await putDeployment(2, "cart:1.5", { cpu: "500m", memory: "512Mi" });
  for (const [index, name] of pods.slice(0, 2).entries()) await putPod(cluster, name, index);
  return [before, await cluster.delete(`/registry/pods/shop/${oldPod}`)];
}
