import { expect, test } from "./support/test.ts";
import { pod } from "./support/views.ts";

test("the keyboard alone leads to a value", async ({ tab, file }) => {
  const { keyboard } = tab.page;
  const active = tab.page.locator("[role=treeitem].active");
  const tabTo = async (selector: string) => {
    for (let presses = 0; presses < 20 && !(await tab.page.locator(`${selector}:focus`).count()); presses++)
      await keyboard.press("Tab");
    await expect(tab.page.locator(selector)).toBeFocused();
  };
  const press = async (key: string, row: string) => {
    await keyboard.press(key);
    await expect(active).toContainText(row);
  };
  await tab.open(file.url);
  await tabTo("nav a[href='/keys']");
  await keyboard.press("Enter");
  await tab.shows("clusterroles/");
  await tabTo("[role=tree]");
  await press("End", "stable.example.com/");
  await press("ArrowUp", "services/");
  await keyboard.press("ArrowRight");
  await tab.shows("specs/", "logging/");
  await press("ArrowRight", "specs/");
  await press("ArrowDown", "default/");
  await press("ArrowDown", "logging/");
  await keyboard.press("Space");
  await tab.shows("kibana");
  await press("ArrowRight", "kibana");
  await keyboard.press("Enter");
  await tab.shows("nodePort: 30601");
  await expect(tab.page.getByRole("tree")).toHaveAttribute(
    "aria-activedescendant",
    (await active.getAttribute("id")) ?? "",
  );
  await press("ArrowLeft", "logging/");
  await keyboard.press("ArrowLeft");
  await expect(active).toHaveAttribute("aria-expanded", "false");
});

test("a folder of 2,000 keys loads as it scrolls, and keeps few rows", async ({ tab, scratch: { url, cluster } }) => {
  await cluster.putAll(
    Array.from({ length: 2000 }, (_, index) => `/many/key-${String(index).padStart(4, "0")}`),
    "value",
  );
  const [tree, rows] = [tab.page.getByRole("tree"), tab.page.getByRole("treeitem")];
  const height = () => tree.evaluate((element) => element.scrollHeight);
  await tab.open(url, "/keys?root=/many/");
  await tab.shows("key-0000");
  const firstHeight = await height();
  await expect(async () => {
    await tree.evaluate((element) => element.scrollTo(0, element.scrollHeight));
    expect(await rows.last().innerText()).toContain("key-1999");
  }).toPass({ intervals: [50] });
  expect(await height()).toBeGreaterThanOrEqual(2 * firstHeight);
  expect(await rows.count()).toBeLessThan(60);

  await tab.open(url, "/keys?key=/many/key-1990");
  const selected = tab.page.getByRole("treeitem", { selected: true });
  await expect(selected).toContainText("key-1990");
  await expect(selected).toBeInViewport();
  await tab.page.getByRole("treeitem", { name: "Show the keys from the start" }).click();
  await tab.shows("key-0000");
});

test("a search finds names, and values when asked", async ({ tab, netcd }) => {
  const found = tab.region("All keys").getByRole("listitem");
  await tab.open(netcd.url, "/keys");
  await tab.page.getByRole("searchbox").pressSequentially("web-40");
  await expect(found).toHaveText(["/registry/pods/default/web-40"]);
  await tab.page.getByRole("searchbox").fill("10.244.0.7");
  await tab.shows("Nothing matches");
  await tab.link("In values too").click();
  await tab.link(pod).click();
  await tab.shows("podIP: 10.244.0.7");
});

test("a reload and the back button keep the view, and the URL loses the token", async ({ tab, netcd }) => {
  await tab.open(netcd.url, "/kubernetes");
  await tab.page.getByLabel("Namespace").selectOption("logging");
  await tab.link("fluentd-x7k2p").click();
  await tab.link("History").click();
  await tab.shows("Revision 264");
  expect(tab.page.url()).not.toContain("token");
  await tab.page.reload();
  await tab.shows("Revision 264");
  await tab.page.goBack();
  await tab.shows("kind: Pod");
  await tab.page.goBack();
  await expect(tab.region("Objects").locator("td:first-child")).toHaveText(["fluentd-x7k2p"]);
  await expect(tab.page.getByLabel("Namespace")).toHaveValue("logging");
});

test("a key links to its lease, and the lease to its keys", async ({ tab, netcd }) => {
  await tab.open(netcd.url, "/keys?key=/app/sessions/ada");
  await tab.link(/1234$/).click();
  await tab.shows("Expires in");
  await tab.link("/app/sessions/ada").click();
  await tab.shows("signed in");
});

test("the theme follows the system, and a chosen one survives a reload", async ({ tab, file }) => {
  await tab.open(file.url);
  await expect(tab.button("Use the dark theme")).toBeVisible();
  await tab.page.emulateMedia({ colorScheme: "dark" });
  await tab.button("Use the light theme").click();
  await tab.page.reload();
  await expect(tab.page.locator("html")).toHaveCSS("color-scheme", "light");
});
