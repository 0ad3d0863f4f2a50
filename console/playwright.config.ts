import { defineConfig } from "@playwright/test";

// console/test and console/screenshots set the variables that this file and tests/support need.
export default defineConfig({
  outputDir: "../artifacts/tests/console",
  reporter: [["list"], ["./tests/support/summary.ts"]],
  workers: 2,
  forbidOnly: true,
  // These limits only end a test that hangs. A busy machine must not reach them.
  timeout: 180_000,
  expect: { timeout: 45_000 },
  use: {
    viewport: { width: 1280, height: 800 },
    timezoneId: "UTC",
    contextOptions: { reducedMotion: "reduce" },
    screenshot: "only-on-failure",
    actionTimeout: 45_000,
    launchOptions: {
      executablePath: process.env.NETCD_CHROMIUM,
      args: [
        "--disable-background-networking",
        "--no-proxy-server",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
        "--disable-gpu",
      ],
    },
  },
  projects: [
    { name: "tests", testDir: "tests" },
    { name: "pictures", testDir: "pictures" },
  ],
});
