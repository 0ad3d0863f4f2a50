// Downloads, excerpts, authors, and the name of the cluster.
import { readFileSync } from "node:fs";
import { Cluster } from "./support/cluster.ts";
import { freePort } from "./support/sandbox.ts";
import type { Tab } from "./support/tab.ts";
import { expect, test } from "./support/test.ts";

async function download(tab: Tab): Promise<[name: string, text: string]> {
  const [file] = await Promise.all([tab.page.waitForEvent("download"), tab.button("Download the value").click()]);
  return [file.suggestedFilename(), readFileSync(await file.path(), "utf8")];
}

test("a download has the form that is shown, and hides the same secrets", async ({ tab, scratch }) => {
  const stored = `{"password":"hunter2","user":"adä"}`;
  await scratch.cluster.put("/saved/app.json", stored);
  await tab.open(scratch.url, "/keys?key=/saved/app.json");
  await tab.shows(`"password": "***"`);
  expect(await download(tab)).toEqual(["app.json", `{\n    "password": "***",\n    "user": "adä"\n}\n`]);
  await tab.link("YAML").click();
  await tab.shows("user: adä");
  await tab.button(/^Reveal/).click();
  await tab.shows("password: hunter2");
  expect(await download(tab)).toEqual(["app.json.yaml", "password: hunter2\nuser: adä\n"]);
  await tab.link("Text").click();
  await tab.shows(stored);
  expect(await download(tab)).toEqual(["app.json", stored]);
  await tab.link("Hex").click();
  await tab.shows("7b 22 70");
  await scratch.cluster.put("/saved/app.json", "newer than the page");
  expect(await download(tab)).toEqual(["app.json", stored]);
});

test("a document that is too long to show is downloaded whole", async ({ tab, scratch: { url, cluster } }) => {
  const stored = `${'{"a":'.repeat(50)}[${Array(35_000).fill(1).join()}]${"}".repeat(50)}`;
  await cluster.put("/saved/deep", stored);
  await tab.open(url, "/keys?key=/saved/deep");
  await tab.shows("Part");
  const [name, text] = await download(tab);
  expect(text.length).toBeGreaterThan(7_000_000);
  expect([name, text.replace(/\s/g, "") === stored]).toEqual(["deep.json", true]);
  await cluster.put("/saved/deep", "{}");
  await tab.button("Download the value").click();
  await tab.shows("The key has changed since this value was read.");
});

test("a hit in a value has an excerpt, which is text", async ({ tab, scratch: { url, cluster } }) => {
  await cluster.put("/found/a", "password=hunter2\n<img src=x> Haystack");
  await tab.open(url, "/keys?text=haystack&values=1");
  const hit = tab.region("All keys").getByRole("listitem");
  await expect(hit.locator("code")).toHaveText("password=*** <img src=x> Haystack");
  await expect(hit.locator("mark")).toHaveText("Haystack");
  await hit.click();
  await expect(tab.region("Value")).toContainText("Haystack");
  await tab.isAccessible();
});

test("a history has times and authors from an access log, or says why not", async ({ tab, sandbox }) => {
  const cluster = await Cluster.start(sandbox, { flags: ["--access-log=access.log"] });
  await cluster.etcdctl("put", "/a", "one");
  await cluster.etcdctl("snapshot", "save", "a.db");
  await expect.poll(() => sandbox.bash("cat access.log")).toContain('"/a"');
  const flag = "--access-log=access.log";
  for (const url of [await cluster.console(flag), await sandbox.console("etcdutl", "--from=a.db", flag)]) {
    await tab.page.goto("about:blank");
    await tab.open(url, "/keys?key=/a&tab=history");
    await tab.shows(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/, /by 127\.0\.0\.1:\d+/);
    expect(await sandbox.bash(await tab.command("Selection"))).toMatch(/ UTC by 127\.0\.0\.1:\d+: created/);
  }
  await sandbox.bash("mv access.log moved");
  await tab.page.reload();
  await tab.shows(/an access log cannot be read: .*access\.log/, "Revision 2");
  sandbox.write("access.log", "something else\n");
  await tab.page.reload();
  await tab.shows("access.log has no line of an access log", "Revision 2");
});

test("the header and the title name the cluster, also without a quorum", async ({ tab, sandbox }) => {
  const cluster = await Cluster.start(sandbox, { size: 2 });
  const id = /"ClusterID" : (\d+)/.exec(await cluster.etcdctl("member", "list", "-w", "fields"))?.[1] ?? "";
  const name = `etcd-1, etcd-2 · ID ${BigInt(id).toString(16)}`;
  await cluster.members[1]?.program.kill();
  await tab.open(await cluster.console(), "/keys");
  await expect(tab.page.getByRole("banner")).toContainText(name.replace(" · ", ""));
  await expect(tab.page).toHaveTitle(new RegExp(`^Keys · ${name} · .*127\\.0\\.0\\.1`));

  await cluster.members[0]?.program.kill();
  const answered = tab.page.waitForResponse(/api\/identity/);
  await tab.page.reload();
  await expect(tab.page.getByRole("banner")).toContainText("127.0.0.1");
  expect((await answered).status()).toBe(200);
  await expect(tab.page).toHaveTitle(new RegExp(name));
});

test("the name of a member stays text", async ({ tab, sandbox }) => {
  const [name, peer] = ["<img>", `http://127.0.0.1:${await freePort()}`];
  const flags = [`--name=${name}`, `--initial-cluster=${name}=${peer}`, `--initial-advertise-peer-urls=${peer}`];
  const cluster = await Cluster.start(sandbox, { flags });
  await tab.open(await cluster.console(), "/keys");
  await expect(tab.page.getByRole("banner").locator("strong")).toHaveText(name);
});

test("the header keeps the address if the cluster refuses the console", async ({ tab, sandbox }) => {
  const cluster = await Cluster.start(sandbox);
  await cluster.etcdctl("user", "add", "root:right");
  await cluster.etcdctl("auth", "enable");
  const url = await cluster.console("--user=root:wrong");
  const [answer] = await Promise.all([tab.page.waitForResponse(/api\/identity/), tab.open(url, "/keys")]);
  expect(answer.status()).toBe(200);
  await tab.shows("The cluster does not accept the credentials");
  await expect(tab.page.getByRole("banner")).toContainText("read-only127.0.0.1");
});
