// Keys and values that try to be more than text, or that are not text at all.
import type { Tab } from "./support/tab.ts";
import { expect, test } from "./support/test.ts";

async function staysText(tab: Tab) {
  await expect(tab.main.locator("script, img")).toHaveCount(0);
  const places = await tab.page
    .locator("a[href]")
    .evaluateAll((links: HTMLAnchorElement[]) => links.map((link) => link.origin + link.pathname));
  const ours = ["", "keys", "kubernetes", "time", "live", "space", "clients", "access"].map(
    (page) => new URL(`/${page}`, tab.page.url()).href,
  );
  expect(places.filter((place) => !ours.includes(place))).toEqual([]);
}

const markup = `<img src=x onerror="alert('value')">`;

for (const key of ["<script>alert('key')</script>", "javascript:alert(1)", "//host.invalid/a?b=c&d#e $(false)"]) {
  test(`the key ${key} stays text on every page`, async ({ tab, scratch: { url, cluster, sandbox } }) => {
    const first = await cluster.put(key, "harmless");
    await cluster.put(key, markup);
    const [folder, name] = [key.slice(0, key.lastIndexOf("/") + 1), key.slice(key.lastIndexOf("/") + 1)];
    const shows = async (...texts: string[]) => {
      await tab.shows(...texts);
      await staysText(tab);
    };

    await tab.open(url, "/live");
    await shows(key);
    await tab.page.getByRole("link", { name: key }).first().click();
    await shows(`Revision ${first}`, markup);
    await expect(tab.page.getByRole("treeitem", { selected: true })).toContainText(name);
    await tab.page.getByLabel("Views of the key").getByText("Value").click();
    await expect(tab.region("Value").locator("pre")).toHaveText(markup);
    await expect(tab.region("Selection").getByRole("heading")).toHaveText(key);
    await staysText(tab);
    expect(await sandbox.bash(await tab.command("Selection"))).toContain(markup);

    await tab.open(url, `/space?prefix=${encodeURIComponent(folder)}`);
    await tab.region("Bytes by prefix").getByLabel("Read again").click();
    await shows(name);

    await tab.open(url, `/time?a=${first}`);
    await tab.page.getByRole("link", { name: key }).click();
    await shows("harmless", markup);
  });
}

test("a value of 1.5 MB is shown in parts, up to its end", async ({ tab, scratch: { url, cluster } }) => {
  const lines = Array.from({ length: 15_000 }, (_, index) => `line ${index} `.padEnd(99, "x"));
  await cluster.put("/large/value", `${lines.join("\n")}\n`);
  await tab.open(url, "/keys?key=/large/value");
  await tab.shows("1.5 MB", "line 0 ", "of 32");
  expect((await tab.region("Value").locator("pre").innerText()).length).toBeLessThan(50_000);
  await tab.region("Value").getByRole("combobox").selectOption("32");
  await tab.shows("line 14999 ");
  await tab.link("Hex").click();
  await tab.shows("of 184");
  await tab.link("History").click();
  await tab.shows("created", "1.5 MB");
});

test("invalid UTF-8 is escaped in a key, and shown as hex in a value", async ({
  tab,
  scratch: { url, cluster, sandbox },
}) => {
  await cluster.put(Buffer.from("/bytes/a\xff\xfe\x1b", "latin1"), Buffer.from("ok\xc3\x28\xff", "latin1"));
  await cluster.put("/bytes/a\u202egpj.exe", "");
  await tab.open(url, "/keys?prefix=/bytes/");
  await tab.shows("a\\u202egpj.exe");
  await tab.page.getByRole("treeitem", { name: "a\\xff\\xfe\\x1b" }).click();
  await tab.shows("6f 6b c3 28 ff");
  await expect(tab.page).toHaveURL(/key=\/bytes\/a%FF%FE%1B$/);
  await tab.page.reload();
  await tab.shows("/bytes/a\\xff\\xfe\\x1b", "6f 6b c3 28 ff");
  expect((await sandbox.bash(`${await tab.command("Selection")} | od -An -tx1`)).replace(/\s+/g, " ")).toContain(
    "6f 6b c3 28 ff",
  );
});
