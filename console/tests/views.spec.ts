import { phone, type Tab } from "./support/tab.ts";
import { expect, test } from "./support/test.ts";
import { pod, views } from "./support/views.ts";

async function shows(tab: Tab, texts: string[]) {
  await tab.shows(...texts);
  await tab.settles();
  await expect(tab.page.getByRole("alert")).toHaveCount(0);
}

/** All views share one document, because a new one must load axe again. */
async function visitAll(tab: Tab, url: string, isGo = false) {
  await tab.open(url);
  for (const view of views) {
    await test.step(view.name, async () => {
      await tab.go(view.path);
      await shows(tab, (isGo ? view.goShows : null) ?? view.shows);
      await tab.isAccessible();
    });
  }
}

test.describe.configure({ mode: "parallel" });

test("every view of netcd, on a light desktop", ({ tab, netcd }) => visitAll(tab, netcd.url));

test.describe("Go etcd, on a dark phone", { tag: "@go" }, () => {
  test.use({ ...phone, colorScheme: "dark" });
  test("every view", ({ tab, go }) => visitAll(tab, go.url, true));
});

test.describe("a snapshot, on a dark desktop", () => {
  test.use({ colorScheme: "dark" });
  test("every view", async ({ tab, file }) => {
    await tab.open(file.url);
    for (const view of views) {
      await test.step(view.name, async () => {
        await tab.go(view.path);
        await shows(tab, view.fileShows ?? view.shows);
        if (view.fileShows) await tab.isAccessible();
      });
    }
  });
});

for (const source of ["netcd", "file"] as const) {
  test(`the commands that ${source}'s pages show give the same answers`, async ({ tab, netcd, file }) => {
    const { url, sandbox } = { netcd, file }[source];
    const run = async (card: string) => sandbox.bash(await tab.command(card));

    await tab.open(url, `/keys?key=${pod}&managed=1`);
    const yaml = (await run("Selection")).replace(/^#.*\n/, "");
    expect(await tab.region("Value").locator("pre").textContent()).toBe(yaml);

    await tab.open(url, "/kubernetes?namespace=default");
    const names = (await run("Objects")).match(/^web-\d+/gm) ?? [];
    expect(names).toHaveLength(38);
    await expect(tab.region("Objects").locator("td:first-child")).toHaveText(names);

    await tab.open(url, "/time?a=263&b=269");
    const keys = (await run("Keys that differ")).match(/\/registry\/\S+/g) ?? [];
    expect(keys).toContain(pod);
    await expect(tab.region("Keys that differ").locator("li span:first-child")).toHaveText(keys);
  });
}
