// The browser's part of bench/run console. usage: node steps.js URL
// Each line of the input is a step: a JSON array with its name and its argument. Its answer is a line of JSON.
import { createInterface } from "node:readline";
import { chromium } from "@playwright/test";

const address = new URL(process.argv[2] ?? "");
const timeLimit = 600_000;

/** These requests go on for as long as their page is open. */
const endless = /\/api\/(pulse|recent)/;

const browser = await chromium.launch({ executablePath: process.env.NETCD_CHROMIUM });
const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
page.setDefaultTimeout(timeLimit);
const devtools = await page.context().newCDPSession(page);

/** @type {Set<string>} */
const pending = new Set();
/** @type {Map<string, number>} */
const sizes = new Map();
let lastEnd = 0;
const loadedBytes = () => [...sizes.values()].reduce((sum, size) => sum + size, 0);

await devtools.send("Network.enable");
devtools.on("Network.requestWillBeSent", ({ requestId, request }) => {
  if (!endless.test(request.url)) pending.add(requestId);
});
devtools.on("Network.responseReceived", ({ requestId, response }) => sizes.set(requestId, response.encodedDataLength));
devtools.on("Network.dataReceived", ({ requestId, dataLength }) => {
  sizes.set(requestId, (sizes.get(requestId) ?? 0) + dataLength);
});
devtools.on("Network.loadingFinished", ({ requestId, encodedDataLength }) => {
  sizes.set(requestId, encodedDataLength);
  if (pending.delete(requestId)) lastEnd = performance.now();
});
// Chromium reports some complete answers as canceled. A real failure shows on the page.
devtools.on("Network.loadingFailed", ({ requestId }) => {
  if (pending.delete(requestId)) lastEnd = performance.now();
});

/** Waits until the page has all its answers, and returns the time of the last one. */
async function settle() {
  const began = performance.now();
  while (pending.size > 0 || performance.now() - Math.max(began, lastEnd) < 300) {
    if (performance.now() - began > timeLimit) throw new Error(`${page.url()} is still loading`);
    await page.waitForTimeout(20);
  }
  const [problem] = await page.getByRole("alert").allInnerTexts();
  if (problem) throw new Error(`${page.url()} shows: ${problem}`);
  return lastEnd;
}

/** @param {string} path */
async function go(path) {
  const url = new URL(path, address);
  url.searchParams.set("token", address.searchParams.get("token") ?? "");
  await page.goto("about:blank");
  pending.clear();
  sizes.clear();
  const began = performance.now();
  await page.goto(url.href, { waitUntil: "commit" });
  return began;
}

/**
 * Returns the page's time at the first frame with such an element. Playwright's own waits poll too slowly for this.
 * @param {string} selector
 */
async function shown(selector) {
  const wanted = `${selector}, [role=alert]`;
  const found = await page.waitForFunction((one) => document.querySelector(one) && performance.now(), wanted);
  return (await found.jsonValue()) ?? NaN;
}

/** @type {Partial<Record<string, (argument: string) => Promise<Record<string, number>>>>} */
const steps = {
  async overview() {
    await go("/");
    const milliseconds = await shown("main tbody tr, main .questions");
    await settle();
    return { milliseconds, bytes: loadedBytes() };
  },

  /** Loads the page Keys, until it shows the rows of /registry/. */
  async keys() {
    await go("/keys?prefix=/registry/");
    const milliseconds = await shown(".entry-row[aria-level='3']");
    await settle();
    return { milliseconds, bytes: loadedBytes() };
  },

  /** Opens a folder of /registry/ with a click. */
  async open(name) {
    await go("/keys?prefix=/registry/");
    await settle();
    const row = page.locator(".entry-row[aria-level='3']", { has: page.getByText(name, { exact: true }) });
    const began = await row.evaluate((/** @type {HTMLElement} */ element) => {
      element.click();
      return performance.now();
    });
    const milliseconds = (await shown(".entry-row[aria-level='4']")) - began;
    await settle();
    return { milliseconds };
  },

  /** Scrolls through a folder until its last key is there. */
  async scroll(folder) {
    const began = await go(`/keys?root=${folder}`);
    await shown(".entry-row");
    const rows = await page.waitForFunction(() => {
      const tree = document.querySelector(".tree");
      const last = tree?.querySelector("[role=treeitem]:last-child");
      if (!tree || !last) return 0;
      tree.scrollTop = tree.scrollHeight;
      const number = Number(last.id.slice("row-".length)) + 1;
      const isLast = number * last.getBoundingClientRect().height >= tree.scrollHeight;
      return isLast && !last.matches(".loading-row") && number;
    });
    const milliseconds = (await settle()) - began;
    await devtools.send("HeapProfiler.collectGarbage");
    return {
      milliseconds,
      rows: Number(await rows.jsonValue()),
      heapBytes: (await devtools.send("Runtime.getHeapUsage")).usedSize,
      nodes: (await devtools.send("Memory.getDOMCounters")).nodes,
    };
  },

  async measure() {
    await go("/keys?prefix=/registry/");
    await settle();
    const began = performance.now();
    // A small store has been measured already.
    for (const button of await page.getByRole("button", { name: "Measure all sizes" }).all()) await button.click();
    return { milliseconds: Math.max(0, (await settle()) - began) };
  },

  async space() {
    await go("/space");
    // For a large cluster, the page asks first.
    await shown(".treemap, .empty button");
    for (const button of await page.getByRole("button", { name: "Measure" }).all()) await button.click();
    const milliseconds = await shown(".treemap a");
    await settle();
    return { milliseconds };
  },

  async visit(path) {
    const began = await go(path);
    await shown("main h1:not(.unseen)");
    return { milliseconds: (await settle()) - began };
  },
};

try {
  for await (const line of createInterface({ input: process.stdin })) {
    const parsed = /** @type {unknown} */ (JSON.parse(line));
    const [name, argument] = /** @type {[string, string]} */ (parsed);
    const step = steps[name];
    if (!step) throw new Error(`there is no step ${name}`);
    console.log(JSON.stringify(await step(argument)));
  }
} finally {
  await browser.close();
}
