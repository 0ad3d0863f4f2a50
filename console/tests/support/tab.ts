import { expect, type Locator, type Page } from "@playwright/test";
import axe from "axe-core";

export const phone = { viewport: { width: 390, height: 800 }, hasTouch: true, isMobile: true };

/** A tab of the browser. It records page errors, violations of the security policy, and requests to other hosts. */
export class Tab {
  readonly faults: string[] = [];
  readonly main: Locator;
  private origin = "";

  private constructor(readonly page: Page) {
    this.main = page.getByRole("main");
    page.on("pageerror", (error) => this.faults.push(error.stack ?? error.message));
    page.on("dialog", (dialog) => {
      this.faults.push(`a dialog: ${dialog.message()}`);
      void dialog.dismiss();
    });
    page.context().on("request", (request) => {
      if (new URL(request.url()).origin !== this.origin) this.faults.push(`a request for ${request.url()}`);
    });
  }

  static async of(page: Page): Promise<Tab> {
    await page.addInitScript(() => {
      addEventListener("securitypolicyviolation", (event) => {
        throw new Error(`${event.violatedDirective} forbids ${event.blockedURI} ${event.sample}`);
      });
    });
    return new Tab(page);
  }

  /** Loads a view of the console that printed this URL. */
  async open(url: string, path = "/"): Promise<void> {
    const { origin, search } = new URL(url);
    this.origin = origin;
    await this.page.goto(origin + path + (path.includes("?") ? search.replace("?", "&") : search));
  }

  /** Shows a view in the same document, as the back button does. An unknown page in between clears the last view. */
  async go(path: string): Promise<void> {
    const show = (url: string) => {
      history.pushState(null, "", url);
      dispatchEvent(new PopStateEvent("popstate"));
    };
    await this.page.evaluate(show, "/unknown");
    await this.shows("There is no such page");
    await this.page.evaluate(show, path);
  }

  /** Waits until each text is visible. */
  async shows(...texts: (string | RegExp)[]): Promise<void> {
    for (const text of texts) await expect(this.main).toContainText(text, { useInnerText: true });
  }

  /** Waits until nothing loads. Call {@link shows} first, because a view that has not begun does not load either. */
  async settles(): Promise<void> {
    await expect(this.page.locator(".spinner")).toHaveCount(0);
  }

  link(name: string | RegExp): Locator {
    return this.page.getByRole("link", { name, exact: true });
  }

  button(name: string | RegExp): Locator {
    return this.page.getByRole("button", { name, exact: true });
  }

  region(name: string): Locator {
    return this.page.getByRole("region", { name, exact: true });
  }

  /** The command at the bottom of a card. */
  async command(card: string): Promise<string> {
    return (await this.region(card).locator("> .command code").textContent()) ?? "";
  }

  /** Checks that axe finds no violation, and that the view is not wider than the screen. */
  async isAccessible(): Promise<void> {
    // Unlike a script tag, this is not subject to the security policy.
    await this.page.evaluate(`if (!window.axe) { ${axe.source} }`);
    const violations = await this.page.evaluate(async () => {
      const results = await (window as unknown as { axe: typeof axe }).axe.run({
        resultTypes: ["violations"],
        preload: false,
      });
      return results.violations.flatMap(({ id, nodes }) =>
        nodes.map((node) => `${id}: ${node.html} ${node.failureSummary ?? ""}`),
      );
    });
    expect.soft(violations, this.page.url()).toEqual([]);
    await this.fits();
  }

  async fits(): Promise<void> {
    const tooWide = await this.page.evaluate(() =>
      [...document.querySelectorAll("html, main, .card, .side nav, .tabs")]
        .filter((one) => one.scrollWidth > one.clientWidth + 1)
        .map((one) => `${one.localName}.${one.className}`),
    );
    expect.soft(tooWide, this.page.url()).toEqual([]);
  }
}
