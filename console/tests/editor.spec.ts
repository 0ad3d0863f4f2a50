import type { Cluster } from "./support/cluster.ts";
import { phone, type Tab } from "./support/tab.ts";
import { expect, test } from "./support/test.ts";

const editorOf = (tab: Tab) => tab.page.getByRole("textbox", { name: "New value" });
const lineOf = (tab: Tab, text: string) => tab.page.locator(".cm-line", { hasText: text });
const markedLine = (tab: Tab) => tab.page.locator(".cm-line.mistaken");
const valueOf = async (cluster: Cluster, key: string) =>
  (await cluster.etcdctl("get", key, "--print-value-only")).slice(0, -1);

async function edit(tab: Tab, cluster: Cluster, key: string) {
  await tab.open(await cluster.console("--allow-write"), `/keys?key=${key}&tab=edit`);
  await expect(editorOf(tab)).toBeVisible();
}

async function editDeployment(tab: Tab, cluster: Cluster, name: string) {
  const key = `/registry/deployments/shop/${name}`;
  await cluster.putObject(key, {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: {
      name,
      namespace: "shop",
      labels: { app: "cart", "app.kubernetes.io/version": "one" },
      managedFields: [{ manager: "helm", operation: "Update", fieldsV1: { 'k:{"name":"a"}': { ".": {} } } }],
    },
    spec: { replicas: 2, template: { spec: { containers: [{ name: "first" }, { name: "second" }] } } },
  });
  await edit(tab, cluster, key);
  return key;
}

/** Replaces the end of the line that ends with a text. */
async function retype(tab: Tab, line: string, erased: string, typed: string) {
  await lineOf(tab, line).click({ position: { x: 8, y: 8 } });
  await press(tab, "End", ...Array.from(erased, () => "Backspace"));
  await tab.page.keyboard.type(typed);
}

async function press(tab: Tab, ...keys: string[]) {
  for (const key of keys) await tab.page.keyboard.press(key);
}

async function save(tab: Tab) {
  await tab.button("Show the difference").click();
  await tab.button("Save").click();
  await tab.shows("The key was saved.");
}

async function isAccessibleInBothThemes(tab: Tab) {
  for (const colorScheme of ["dark", "light"] as const) {
    await tab.page.emulateMedia({ colorScheme });
    await tab.isAccessible();
  }
}

test("the first page stays small, and does not load the editor", async ({ tab, scratch: { cluster } }) => {
  const files = new Map<string, number>();
  tab.page.on("response", (response) => {
    if (/\.(js|css)$/.test(response.url())) files.set(response.url(), Number(response.headers()["content-length"]));
  });
  await tab.open(await cluster.console("--allow-write"));
  await tab.shows("1 of 1 answer");
  await tab.settles();
  // With the headers and the answers, this keeps the page below 71 kB.
  expect([...files.values()].reduce((sum, size) => sum + size)).toBeLessThanOrEqual(59_000);

  await tab.link("Keys").click();
  await expect(tab.link("New key")).toBeVisible();
  expect([...files.keys()].join()).not.toContain("/Editor-");
  await tab.link("New key").click();
  await expect(editorOf(tab)).toBeVisible();
  expect([...files.keys()].join()).toContain("/Editor-");
});

test("an editor that cannot be loaded says so, and can be tried again", async ({ tab, scratch: { cluster } }) => {
  await tab.page.route("**/Editor-*", (route) => route.abort(), { times: 1 });
  await tab.open(await cluster.console("--allow-write"), "/keys?tab=new");
  await expect(tab.page.getByRole("alert")).toContainText("The editor could not be loaded.");
  await tab.button("Try again").click();
  await expect(editorOf(tab)).toBeVisible();
});

test("an object has colors, line numbers and the full height", async ({ tab, scratch: { cluster } }) => {
  await editDeployment(tab, cluster, "looks");
  await expect(lineOf(tab, "replicas: 2").locator(".member")).toHaveText("replicas");
  await expect(tab.page.locator(".cm-lineNumbers")).toContainText("12345");
  await isAccessibleInBothThemes(tab);
  const height = async () => (await tab.page.locator(".cm-editor").boundingBox())?.height ?? 0;
  const before = await height();
  await tab.page.setViewportSize({ width: 1280, height: 1100 });
  await expect.poll(height).toBeCloseTo(before + 300, 0);
});

test("managedFields is folded, and is saved with the object", async ({ tab, scratch: { cluster } }) => {
  const key = await editDeployment(tab, cluster, "folded");
  await expect(lineOf(tab, "managedFields:")).toContainText("5 lines folded");
  await expect(editorOf(tab)).not.toContainText("helm");
  await retype(tab, "replicas: 2", "2", "3");
  await save(tab);
  await tab.shows("replicas: 3");
  expect(await valueOf(cluster, key)).toContain("helm");
});

test("names with brackets in managedFields are no syntax error", async ({ tab, scratch: { cluster } }) => {
  await editDeployment(tab, cluster, "brackets");
  // Only the first error is marked, and this line comes after managedFields.
  await retype(tab, "name: second", "second", '"a" b');
  await expect(markedLine(tab)).toContainText('name: "a" b');
});

test("the keyboard alone folds, edits, undoes and saves", async ({ tab, scratch: { cluster } }) => {
  await cluster.put("/editor/keyboard", '{\n  "ports": [\n    80\n  ],\n  "debug": 1\n}');
  await edit(tab, cluster, "/editor/keyboard");
  await tab.link("Delete").focus();
  await press(tab, "Tab");
  await expect(editorOf(tab)).toBeFocused();
  await press(tab, "ArrowDown", "Control+Shift+BracketLeft");
  await expect(editorOf(tab)).not.toContainText("80");
  await press(tab, "Control+Shift+BracketRight");
  await expect(editorOf(tab)).toContainText("80");

  await press(tab, "ArrowDown", "End", "8", "Shift+Tab");
  await expect(tab.link("Delete")).toBeFocused();
  await press(tab, "Tab", "Tab");
  await expect(tab.button("Show the difference")).toBeFocused();
  await press(tab, "Enter");
  await tab.shows("After the change", "808");
  await press(tab, "Tab", "Tab");
  await expect(tab.button("Back to the editor")).toBeFocused();
  await press(tab, "Enter");
  await expect(editorOf(tab)).toBeFocused();
  await press(tab, "Control+z");
  await expect(editorOf(tab)).not.toContainText("808");

  await press(tab, "1", "Tab", "Enter");
  await tab.shows("After the change", "801");
  await press(tab, "Tab", "Enter");
  await tab.shows("The key was saved.");
  expect(await valueOf(cluster, "/editor/keyboard")).toBe('{\n  "ports": [\n    801\n  ],\n  "debug": 1\n}');
});

test("typing over colored lines keeps to the security policy", async ({ tab, scratch: { cluster } }) => {
  await cluster.put("/editor/over", '{\n  "a": 1,\n  "b": "two"\n}');
  await edit(tab, cluster, "/editor/over");
  await editorOf(tab).focus();
  await press(tab, "ArrowDown", "End", "ArrowLeft", "Shift+ArrowDown", "Shift+ArrowLeft", "x", "Control+a", "y");
  await press(tab, "Enter", "z");
  await save(tab);
  expect(await valueOf(cluster, "/editor/over")).toBe("y\nz");
  expect(tab.faults).toEqual([]);
});

test("a syntax error is marked while typing, and does not block saving", async ({ tab, scratch: { cluster } }) => {
  await cluster.put("/editor/json", '{\n  "a": 1,\n  "b": 2\n}');
  await edit(tab, cluster, "/editor/json");
  await retype(tab, '"b"', "2", "two");
  await expect(markedLine(tab)).toHaveText('  "b": two');
  await expect(tab.main.getByRole("status")).toHaveText("Line 3 is not valid JSON");
  await retype(tab, '"b"', "two", "3");
  await expect(markedLine(tab)).toHaveCount(0);
  await press(tab, "x");
  await expect(markedLine(tab)).toHaveCount(1);
  await save(tab);
  expect(await valueOf(cluster, "/editor/json")).toBe('{\n  "a": 1,\n  "b": 3x\n}');
});

test("the server's refusal is shown at its line", async ({ tab, scratch: { cluster } }) => {
  await editDeployment(tab, cluster, "refused");
  for (const [line, erased, typed, message] of [
    ["replicas: 2", "2", "many", "spec.replicas: must be a whole number"],
    ["name: refused", "refused", "other", "metadata.name: cannot be changed"],
    ["name: second", "second", "7", "containers[1].name: must be text"],
    ["io/version: one", "one", "1", "app.kubernetes.io/version: must be text"],
    ["replicas: 2", "2", "*none", "There is no anchor"],
  ] as const) {
    await retype(tab, line, erased, typed);
    await tab.button("Show the difference").click();
    await expect(tab.page.getByRole("alert")).toContainText(message);
    await expect(markedLine(tab)).toContainText(line.replace(erased, typed));
    await expect(tab.page.locator(".mistaken + .mistake")).toContainText(message);
    await expect(editorOf(tab)).toBeFocused();
    if (typed === "many") await isAccessibleInBothThemes(tab);
    await press(tab, "End", ...Array.from(typed, () => "Backspace"));
    await tab.page.keyboard.type(erased);
    await expect(tab.page.getByRole("alert")).toHaveCount(0);
  }
  await retype(tab, "replicas: 2", "2", "[2");
  await expect(tab.main.getByRole("status")).toContainText("is not valid YAML");
});

test("a refusal without a line is shown as text", async ({ tab, scratch: { cluster } }) => {
  await tab.open(await cluster.console("--allow-write"), "/keys?prefix=/registry/pods/&tab=new");
  await editorOf(tab).fill("mine");
  await tab.button("Show the difference").click();
  await expect(tab.page.getByRole("alert")).toContainText("This key belongs to Kubernetes");
  await expect(editorOf(tab)).toHaveText("mine");
  await expect(markedLine(tab)).toHaveCount(0);
});

for (const [name, text] of Object.entries({
  "unusual characters": "[a]\n\tb \u2028c\u2029\u00a0\u202e\ufeff😀  \n\n\n",
  "Windows line ends": "one\r\ntwo\r\n",
  "many lines": "a line\tof 15 B\n".repeat(100_000),
  "one long line": JSON.stringify({ words: Array.from({ length: 100_000 }, () => "twelve bytes") }),
})) {
  test(`a value with ${name} changes only where it is edited`, async ({ tab, scratch: { cluster } }) => {
    const key = `/editor/${name.replaceAll(" ", "-")}`;
    await cluster.put(key, text);
    await edit(tab, cluster, key);
    await editorOf(tab).focus();
    await press(tab, "Control+End", "z");
    await save(tab);
    expect((await valueOf(cluster, key)) === `${text}z`).toBe(true);
  });
}

test("a draft stays until it is cancelled", async ({ tab, scratch: { cluster } }) => {
  await cluster.put("/editor/draft", "stored");
  await edit(tab, cluster, "/editor/draft");
  await editorOf(tab).fill("draft");
  await tab.link("Value").click();
  await tab.shows("stored");
  await tab.link("Edit").click();
  await expect(editorOf(tab)).toHaveText("draft");
  await tab.link("Cancel").click();
  await tab.link("Edit").click();
  await expect(editorOf(tab)).toHaveText("stored");
});

test("a draft outlasts a binary value, and a new key keeps its name", async ({ tab, scratch: { cluster } }) => {
  await cluster.put("/editor/lost", "stored");
  await edit(tab, cluster, "/editor/lost");
  await editorOf(tab).fill("draft");
  await tab.link("Value").click();
  await cluster.put("/editor/lost", "a\r\nb\n");
  await tab.link("Edit").click();
  await expect(editorOf(tab)).toHaveText("draft");
  await tab.link("Cancel").click();

  const name = tab.page.getByRole("textbox", { name: "Key", exact: true });
  await tab.link("New key").click();
  await name.fill("/typed/name");
  await editorOf(tab).fill("typed");
  await tab.link("Overview").click();
  await tab.page.goBack();
  await expect(name).toHaveValue("/typed/name");
  await tab.link("Cancel").click();
});

test("an object gets advice, and its difference names what Kubernetes owns", async ({ tab, scratch: { cluster } }) => {
  const metadata = { name: "x", namespace: "notes" };
  const map = (more: object) =>
    JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { ...metadata, ...more } });
  await cluster.put("/registry/configmaps/notes/x", map({ uid: "u", finalizers: ["hold"] }));
  await edit(tab, cluster, "/registry/configmaps/notes/x");
  await expect(tab.main.locator(".notice")).toContainText("kubectl edit is the safer way");
  await editorOf(tab).press("Control+a");
  await tab.page.keyboard.insertText(map({}));
  await tab.button("Show the difference").click();
  await expect(tab.main.locator(".notice.warn")).toHaveText([
    /Prefer kubectl/,
    "The edit removes the finalizer hold.",
    "The object keeps its present metadata.uid.",
  ]);
});

test("deleting looks dangerous, and names the key", async ({ tab, scratch: { cluster } }) => {
  await cluster.put("/editor/doomed", "value");
  await tab.open(await cluster.console("--allow-write"), "/keys?key=/editor/doomed&tab=delete");
  await expect(tab.main.locator(".notice.bad")).toContainText("This deletes the key and its value/editor/doomed");
  const red = await tab.main.locator(".notice.bad > .icon").evaluate((icon) => getComputedStyle(icon).color);
  await expect(tab.link("Delete")).toHaveCSS("color", red);
  await expect(tab.button("Delete the key")).toHaveCSS("background-color", red);
  await isAccessibleInBothThemes(tab);
});

test.describe("on a phone", () => {
  test.use(phone);

  test("the editor and its buttons fit on the screen", async ({ tab, scratch: { cluster } }) => {
    await editDeployment(tab, cluster, "phone");
    await expect(tab.button("Show the difference")).toBeInViewport({ ratio: 1 });
    await tab.isAccessible();
    await tab.link("Delete").click();
    await expect(tab.button("Delete the key")).toBeInViewport({ ratio: 1 });
  });
});
