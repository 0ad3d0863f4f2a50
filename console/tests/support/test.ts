import { test as base, expect } from "@playwright/test";
import { addToRegistry, addUser } from "./additions.ts";
import { Cluster } from "./cluster.ts";
import { Sandbox } from "./sandbox.ts";
import { Tab } from "./tab.ts";

export { expect };

/** A console that only reads. */
export interface Served {
  url: string;
  sandbox: Sandbox;
}

type ServedCluster = Served & { cluster: Cluster };

interface Own {
  tab: Tab;
  sandbox: Sandbox;
}

/** The tests of a worker share these. Each starts when a test first needs it. */
interface Shared {
  /** The registry with its additions. Tests leave it as it is. */
  netcd: ServedCluster;
  go: ServedCluster;
  file: Served;
  /** The registry in a cluster where each test may change keys of its own. */
  scratch: ServedCluster;
}

async function withSandbox<T>(start: (sandbox: Sandbox) => T | Promise<T>, provide: (value: T) => Promise<void>) {
  const sandbox = new Sandbox();
  try {
    await provide(await start(sandbox));
  } finally {
    await sandbox.close();
  }
}

const registryIn = (program: string) => async (sandbox: Sandbox) => {
  const cluster = await Cluster.start(sandbox, { program, snapshot: sandbox.registry() });
  await Promise.all([addToRegistry(cluster), addUser(cluster)]);
  return { sandbox, cluster, url: await cluster.console() };
};

const registryFile = async (sandbox: Sandbox) => ({
  sandbox,
  url: await sandbox.console("etcdutl", `--from=${sandbox.registry()}`),
});

/* eslint-disable no-empty-pattern -- Playwright reads from the pattern which fixtures a function needs. */
export const test = base.extend<Own, Shared>({
  tab: async ({ page }, provide) => {
    const tab = await Tab.of(page);
    await provide(tab);
    expect(tab.faults).toEqual([]);
  },
  sandbox: ({}, provide) => withSandbox((sandbox) => sandbox, provide),
  netcd: [({}, provide) => withSandbox(registryIn("etcd"), provide), { scope: "worker" }],
  go: [({}, provide) => withSandbox(registryIn(process.env.NETCD_GO_ETCD ?? ""), provide), { scope: "worker" }],
  file: [({}, provide) => withSandbox(registryFile, provide), { scope: "worker" }],
  scratch: [({}, provide) => withSandbox(registryIn("etcd"), provide), { scope: "worker" }],
});
