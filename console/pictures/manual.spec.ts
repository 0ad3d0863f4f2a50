import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { Cluster } from "../tests/support/cluster.ts";
import { repository } from "../tests/support/sandbox.ts";
import { phone, Tab } from "../tests/support/tab.ts";
import { expect, test } from "../tests/support/test.ts";
import { addShop, deployment } from "./shop.ts";

function save(name: string, picture: Buffer) {
  expect(picture.length, name).toBeLessThan(200_000);
  writeFileSync(join(repository, "docs/images", `console-${name}.png`), picture);
}

async function picture(tab: Tab, ...texts: string[]): Promise<Buffer> {
  await tab.shows(...texts);
  await tab.page.mouse.move(0, 0);
  await tab.settles();
  return tab.page.screenshot();
}

/** The editor after the server has refused a change. */
async function editorPicture(tab: Tab, cluster: Cluster): Promise<Buffer> {
  await tab.open(await cluster.console("--allow-write"), `/keys?key=${deployment}&tab=edit`);
  await tab.page.locator(".cm-line", { hasText: "replicas: 2" }).click();
  await tab.page.keyboard.press("Backspace");
  await tab.page.keyboard.type("three");
  await tab.button("Show the difference").click();
  const editor = await picture(tab, "spec.replicas: must be a whole number");
  await tab.link("Cancel").click();
  return editor;
}

/** Writes and reads at rates that rise and fall, until the signal comes. */
async function load(cluster: Cluster, end: AbortSignal) {
  for (let round = 0; !end.aborted; round++) {
    const times = (mean: number, period: number) =>
      Array.from({ length: Math.round(mean * (1 + 0.4 * Math.sin(round / period))) });
    const beat = JSON.stringify({ round, state: "working" });
    await Promise.all([
      pause(250),
      ...times(4, 13).map((_, worker) => cluster.put(`/app/workers/worker-${worker}`, beat)),
      ...times(12, 23).map(() => cluster.call("kv/range", { key: btoa("/app/workers/worker-0") })),
    ]);
  }
}

test("the manual's pictures", async ({ tab, sandbox, browser }) => {
  test.setTimeout(600_000);
  const cluster = await Cluster.start(sandbox, { size: 3, snapshot: sandbox.registry() });
  const [before, after] = await addShop(cluster);
  const url = await cluster.console();

  await tab.open(url);
  const end = new AbortController();
  const loading = load(cluster, end.signal);
  // The charts show at least a minute.
  await pause(66_000);
  await tab.button("Examine again").click();
  save("overview", await picture(tab, "Healthy", "3 of 3 answer"));
  const small = await Tab.of(await browser.newPage({ ...phone, viewport: { width: 380, height: 720 } }));
  await small.open(url);
  const phones = [await picture(small, "Healthy", "3 of 3 answer")];
  end.abort();
  await loading;

  await tab.open(url, `/keys?key=${deployment}`);
  save("keys", await picture(tab, "kind: Deployment"));
  await tab.open(url, "/kubernetes?namespace=shop");
  save("kubernetes", await picture(tab, "CrashLoopBackOff", "deployments"));
  await tab.open(url, `/time?a=${before}&b=${after}&key=${deployment}`);
  save("time", await picture(tab, "cart:1.5", "deleted"));
  save("editor", await editorPicture(tab, cluster));
  await tab.page.emulateMedia({ colorScheme: "dark" });
  await tab.open(url, "/space?prefix=/registry/");
  save("space", await picture(tab, "Changes most"));

  await small.open(url, `/keys?key=${deployment}&tab=history`);
  phones.push(await picture(small, "cart:1.5"));
  await small.page.emulateMedia({ colorScheme: "dark" });
  await small.open(url, "/space?prefix=/registry/");
  phones.push(await picture(small, "Changes most"));
  const sheet = await browser.newPage();
  await sheet.setContent(`<style>
    body { display: flex; justify-content: space-evenly; align-items: center; height: 100vh; margin: 0; }
    html { background: #e9edfd; }
    img { border: 8px solid #3e475b; border-radius: 26px; }
  </style>${phones.map((one) => `<img src="data:image/png;base64,${one.toString("base64")}">`).join("")}`);
  save("phone", await sheet.screenshot());
});
