// What a new user wants to know. Each answer is at most three clicks from the first page.
import type { Locator } from "@playwright/test";
import { expect, test } from "./support/test.ts";

async function click(...targets: [Locator, Locator?, Locator?]) {
  for (const target of targets) await target?.click();
}

test("which pods run on the node", async ({ tab, netcd }) => {
  await tab.open(netcd.url);
  await click(tab.link("Kubernetes"), tab.link(/^nodes/), tab.link("Show pods"));
  await tab.shows("On logging.machine.vm");
  await expect(tab.region("Objects").locator("td:first-child")).toHaveText(["fluentd-x7k2p"]);
});

test("what changed in the last minute", async ({ tab, scratch }) => {
  await tab.open(scratch.url);
  await tab.shows("etcd-1 leads");
  await scratch.cluster.put("/question/before", "the page Live is open");
  await click(tab.link("Live"));
  // Choosing from a list takes two clicks.
  await tab.page.getByLabel("Period").selectOption("last minute");
  await tab.shows("/question/before");
  await scratch.cluster.delete("/question/before");
  await expect(tab.region("Changes").getByRole("link").first()).toHaveText(/\d\d:\d\d:\d\d.*deleted\/question\/before/);
});

test("which secret is readable", async ({ tab, netcd }) => {
  await tab.open(netcd.url);
  await click(tab.link("Kubernetes"), tab.link("Secrets"));
  await expect(tab.page.getByRole("row", { name: "db-password" })).toContainText("plain text");
});

test("what takes the most space", async ({ tab, netcd }) => {
  await tab.open(netcd.url);
  await click(tab.link("Space"));
  await expect(tab.region("Largest").getByRole("row").nth(1)).toHaveText(/^\/registry\/pods\/40/);
});

test("is the cluster well", async ({ tab, netcd }) => {
  await tab.open(netcd.url);
  const verdict = tab.region("Verdict");
  await expect(verdict.getByRole("heading")).toHaveText(/Needs attention|Critical/);
  await expect(verdict).toContainText("The peer port of etcd-1 takes connections without a certificate.");
  expect(await tab.command("Verdict")).toMatch(/^etcdctl .*doctor/);
});
