import { readFileSync } from "node:fs";
import { Cluster } from "./support/cluster.ts";
import { phone, Tab } from "./support/tab.ts";
import { expect, test } from "./support/test.ts";

const valueOf = (cluster: Cluster, key: string) => cluster.etcdctl("get", key, "--print-value-only");

async function type(tab: Tab, text: string) {
  await tab.page.getByRole("textbox", { name: "New value" }).fill(text);
  await tab.button("Show the difference").click();
}

test("a bad edit is undone in four clicks", async ({ tab, sandbox }) => {
  const cluster = await Cluster.start(sandbox, { size: 3 });
  await cluster.put("/app/config", '{"port":80}');
  await cluster.put("/app/config", '{"port":8}');
  await tab.open(await cluster.console("--allow-write"));

  await tab.link("Time machine").click();
  await tab.link(/^\/app\/config/).click();
  await tab.link("Undo the last change…").click();
  await tab.shows("~ port: 8 -> 80");
  await tab.button("Revert 1 key").click();

  await tab.shows("Reverted 1 of 1 key.");
  expect(await valueOf(cluster, "/app/config")).toBe('{"port":80}\n');
});

test("the buttons that undo an edit leave room for a long key", async ({ tab, scratch: { cluster } }) => {
  const key = "/wide/configmaps/kube-system/extension-apiserver-authentication";
  const good = await cluster.put(key, "good");
  await cluster.put(key, "bad");
  await tab.open(await cluster.console("--allow-write"), `/time?a=${good}&prefix=/wide/&key=${key}`);
  await expect(tab.link("Undo the last change…")).toBeVisible();
  for (const width of [1280, 1024, 900, phone.viewport.width]) {
    await tab.page.setViewportSize({ width, height: 800 });
    const title = await tab.page.getByRole("heading", { name: key }).boundingBox();
    expect(title?.width, `at ${width} pixels`).toBeGreaterThan(150);
  }
});

test("a revert leaves rows that are deselected, new or changed since", async ({ tab, scratch: { cluster } }) => {
  const keys = ["a", "b", "c", "d"].map((name) => `/undo/${name}`);
  await cluster.putAll(keys, "good");
  const good = await cluster.put("/undo-end", "");
  await cluster.putAll([...keys, "/undo/new"], "bad");
  await cluster.delete("/undo/d");
  await tab.open(await cluster.console("--allow-write"), `/time?a=${good}&prefix=/undo/`);
  await tab.link("Revert all…").click();
  await tab.page.getByRole("checkbox", { name: "/undo/b" }).uncheck();
  await expect(tab.page.getByRole("checkbox", { name: "/undo/new" })).not.toBeChecked();
  await tab.isAccessible();
  await cluster.put("/undo/c", "theirs");
  await tab.button("Revert 3 keys").click();
  await tab.shows("Reverted 2 of 3 keys.", "it has changed since the dry run");
  expect(await cluster.etcdctl("get", "/undo/", "--prefix", "--print-value-only")).toBe(
    "good\nbad\ntheirs\ngood\nbad\n",
  );
});

test("of two people who edit one key, the second gets a conflict", async ({ tab, browser, scratch: { cluster } }) => {
  await cluster.put("/shared/key", "start");
  const url = await cluster.console("--allow-write");
  const other = await Tab.of(await browser.newPage());
  for (const [one, text] of [
    [tab, "first"],
    [other, "second"],
  ] as const) {
    await one.open(url, "/keys?key=/shared/key");
    await one.link("Edit").click();
    await type(one, text);
    await one.shows("start", text);
  }
  await tab.button("Save").click();
  await tab.shows("The key was saved.", "first");

  await other.button("Save").click();
  await other.shows("There is a conflict", "nothing was written");
  await other.isAccessible();
  expect(await valueOf(cluster, "/shared/key")).toBe("first\n");

  await other.link("History").click();
  await other.shows("+ first");
  await other.link("Edit").click();
  await other.button("Show the difference").click();
  await other.button("Compare with the present value").click();
  await other.shows("first", "second");
  await other.button("Save").click();
  await tab.shows("The key has changed at revision");
  await tab.button("Show the present").click();
  await tab.shows("second");
  expect(other.faults).toEqual([]);
  await other.page.close();
});

test("without --allow-write, no page offers a write, and each is refused", async ({ tab, scratch }) => {
  const before = await scratch.cluster.put("/fixed/key", "one");
  const seen = await scratch.cluster.put("/fixed/key", "two");
  await tab.open(scratch.url, "/time?view=revert&key=/fixed/key");
  await tab.shows("1 key can be reverted", "start it with --allow-write");
  await expect(tab.button(/^Revert/)).toHaveCount(0);
  await tab.go("/keys?key=/fixed/key&tab=edit");
  await tab.shows("two");
  await expect(tab.link(/^(Edit|Delete|New key)$/)).toHaveCount(0);

  const statuses = await tab.page.evaluate(
    (paths) =>
      Promise.all(
        paths.map(async (path) => {
          const headers = { Authorization: `Bearer ${localStorage.getItem("netcd-token") ?? ""}` };
          return (await fetch(`/api/${path}`, { method: "POST", headers, body: "/fixed/key" })).status;
        }),
      ),
    [
      `revert?key=/fixed/key&rev=${before}&shown=${seen}`,
      `edit?key=/fixed/key&seen=${seen}`,
      `edit?key=/fixed/key&seen=${seen}&delete=1`,
      "edit?key=/fixed/new",
      "restore?prefix=/fixed/",
    ],
  );
  expect(statuses).toEqual([403, 403, 403, 403, 403]);
  expect(await scratch.cluster.etcdctl("get", "/fixed/", "--prefix")).toBe("/fixed/key\ntwo\n");
});

test("a value is downloaded as its bytes", async ({ tab, scratch: { url, cluster } }) => {
  const bytes = Buffer.from([0, 255, 13, 10, 128]);
  await cluster.put("/files/a b.bin", bytes);
  await tab.open(url, "/keys?key=/files/a%20b.bin");
  const download = tab.page.waitForEvent("download");
  await tab.button("Download the value").click();
  expect((await download).suggestedFilename()).toBe("a_b.bin");
  expect(readFileSync(await (await download).path())).toEqual(bytes);
});

test.describe("on a phone", () => {
  test.use(phone);

  test("a key is created and deleted after its difference", async ({ tab, scratch: { cluster } }) => {
    await tab.open(await cluster.console("--allow-write"), "/keys");
    await tab.link("New key").click();
    await tab.page.getByRole("textbox", { name: "Key", exact: true }).fill("/made/<b>");
    await tab.isAccessible();
    await type(tab, "<i>one</i>\n");
    await tab.shows("no such key", "<i>one</i>");
    expect(await valueOf(cluster, "/made/<b>")).toBe("");
    await tab.button("Create the key").click();
    await tab.link("Delete").click();
    expect(await valueOf(cluster, "/made/<b>")).toBe("<i>one</i>\n\n");
    await tab.shows("<i>one</i>", "no such key");
    await tab.isAccessible();
    await tab.button("Delete the key").click();
    await tab.shows("The key was deleted.");
    expect(await valueOf(cluster, "/made/<b>")).toBe("");
  });
});
