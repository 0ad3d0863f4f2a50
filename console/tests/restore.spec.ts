import { Cluster } from "./support/cluster.ts";
import { repository, type Sandbox } from "./support/sandbox.ts";
import type { Tab } from "./support/tab.ts";
import { expect, test } from "./support/test.ts";

async function dryRun(tab: Tab, what: string, name: string) {
  await tab.page.getByRole("combobox", { name: "What" }).selectOption(what);
  await tab.page.getByRole("textbox").fill(name);
  await tab.button("Dry run").click();
}

test("a key, a prefix and a namespace come back after a dry run", async ({ tab, scratch: { cluster } }) => {
  const valuesOf = (prefix: string) => cluster.etcdctl("get", prefix, "--prefix", "--print-value-only");
  const before = await cluster.put("/lost/key", "one");
  await cluster.delete("/lost/key");
  await tab.open(await cluster.console("--allow-write"), `/time?a=${before}`);
  await tab.link(/^\/lost\/key/).click();
  await tab.link("Bring back…").click();
  await tab.shows("1 key can be restored.", "Nothing was written.");
  expect(await valuesOf("/lost/")).toBe("");
  await tab.button("Restore 1 key").click();
  await tab.shows("Restored 1 of 1 key.");
  expect(await valuesOf("/lost/")).toBe("one\n");

  await cluster.putAll(["/lost/all/a", "/lost/all/b", "/lost/all/c"], "old");
  await cluster.etcdctl("del", "/lost/all/", "--prefix");
  await cluster.put("/lost/all/b", "new");
  await dryRun(tab, "prefix", "/lost/all/");
  await tab.button("Restore 2 keys").click();
  await tab.shows("Restored 2 of 2 keys.");
  await tab.isAccessible();
  expect(await valuesOf("/lost/all/")).toBe("old\nnew\nold\n");

  const putNamespace = (deletionTimestamp?: string) =>
    cluster.putObject("/registry/namespaces/lost", {
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name: "lost", deletionTimestamp },
    });
  await putNamespace();
  const settings = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "settings", namespace: "lost" },
    data: { colour: "green" },
  };
  await cluster.putObject("/registry/configmaps/lost/settings", settings);
  await putNamespace("2026-12-01T10:00:00Z");
  await cluster.delete("/registry/configmaps/lost/settings");
  await cluster.delete("/registry/namespaces/lost");
  await dryRun(tab, "namespace", "lost");
  await tab.button("Restore 2 objects").click();
  await tab.shows("Restored 2 of 2 objects.");
  expect(await valuesOf("/registry/configmaps/lost/")).toContain("green");
});

test("without --allow-write, a dry run has no button to restore", async ({ tab, netcd }) => {
  await tab.open(netcd.url, "/time?view=restore");
  await dryRun(tab, "key", "/registry/pods/default/web-1");
  await tab.shows("1 key can be restored.", "start it with --allow-write");
  await expect(tab.button(/^Restore/)).toHaveCount(0);
});

/** tests/fixtures/README.md describes it. */
async function backup(sandbox: Sandbox): Promise<string[]> {
  await sandbox.run("tar", "xzf", `${repository}/tests/fixtures/netcd-backup-1.tar.gz`, "--no-same-owner", "plain");
  return ["--from=plain", "--timeline=1"];
}

async function chooseTime(tab: Tab) {
  await tab.page.getByLabel("To time").fill("2026-12-28T07:28:45");
  await expect(tab.page.getByRole("spinbutton", { name: "To revision" })).toHaveValue("6");
  await tab.link("Keys then").last().click();
  await tab.shows("Revision 6");
  await expect(tab.page.getByRole("treeitem")).toHaveText([/^bin/, /^leased/, /^t1/, /^t2/]);
}

test("etcdutl shows a continuous backup at a chosen time", async ({ tab, sandbox }) => {
  await tab.open(await sandbox.console("etcdutl", ...(await backup(sandbox))));
  await tab.shows("is a continuous backup", "2026-12-28 07:28");
  await tab.link("Time machine").click();
  await tab.shows("The latest is 8");
  await tab.isAccessible();
  await chooseTime(tab);
});

test("etcdctl shows a backup next to its cluster, and brings a key back from there", async ({ tab, sandbox }) => {
  const cluster = await Cluster.start(sandbox);
  await tab.open(await cluster.console("--allow-write", ...(await backup(sandbox))), "/time");
  await tab.link("The backup").click();
  await chooseTime(tab);
  await tab.shows("of the backup");
  await tab.page.goBack();
  await tab.link("a deleted").click();
  await tab.link("Bring back…").click();
  await tab.button("Restore 1 key").click();
  await tab.shows("Restored 1 of 1 key.");
  expect(await cluster.etcdctl("get", "a")).toBe("a\n1\n");
});
