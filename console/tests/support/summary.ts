import type { FullResult, Reporter, Suite } from "@playwright/test/reporter";

/** Prints the last lines in the form that `summarize` in tools/checks/steps.sh adds up. */
export default class Summary implements Reporter {
  private suite?: Suite;

  onBegin(_: unknown, suite: Suite): void {
    this.suite = suite;
  }

  onEnd({ status }: FullResult): void {
    const tests = this.suite?.allTests() ?? [];
    const failed = tests.filter((test) => test.outcome() !== "expected");
    if (failed.length > 0) console.log(`== ${failed.length} failed:`);
    for (const test of failed) console.log(`   console: ${test.titlePath().slice(2).join(": ")}`);
    // A run can fail outside of any test, for example while it loads a file.
    const failures = Math.max(failed.length, Number(status !== "passed"));
    console.log(`${tests.length - failed.length} passed, ${failures} failed`);
  }
}
