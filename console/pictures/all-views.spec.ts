import { join } from "node:path";
import { phone } from "../tests/support/tab.ts";
import { test } from "../tests/support/test.ts";
import { views } from "../tests/support/views.ts";

test.describe.configure({ mode: "parallel" });

for (const [screen, options] of Object.entries({ desktop: {}, phone })) {
  test.describe(screen, () => {
    test.use(options);
    test("every view", async ({ tab, netcd }) => {
      await tab.open(netcd.url);
      for (const { name, path, shows } of views) {
        await tab.go(path);
        await tab.shows(...shows);
        await tab.settles();
        for (const colorScheme of ["light", "dark"] as const) {
          await tab.page.emulateMedia({ colorScheme });
          await tab.page.screenshot({
            path: join(process.env.NETCD_PICTURES ?? "", `${screen}-${colorScheme}-${name}.png`),
          });
        }
      }
    });
  });
}
