import { expect, test } from "./support/test.ts";

test("a secret reaches the browser only after Reveal", async ({ tab, scratch: { url, cluster } }) => {
  const key = "/registry/secrets/shop/login";
  const put = (password: string) =>
    cluster.putObject(key, {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "login", namespace: "shop" },
      data: { password: btoa(password) },
    });
  const [a, b] = [await put("old-password"), await put("new-password")];
  const secret = new RegExp(["old-password", "new-password"].flatMap((one) => [one, btoa(one)]).join("|"));
  const answers: string[] = [];
  await tab.page.route(/\/api\/(value|history|sides)/, async (route) => {
    const response = await route.fetch();
    answers.push(await response.text());
    await route.fulfill({ response });
  });

  for (const view of [
    "/keys?",
    "/keys?format=json&",
    "/keys?tab=history&",
    `/keys?tab=history&a=${a}&b=${b}&`,
    `/time?a=${a}&b=${b}&`,
  ]) {
    answers.length = 0;
    await tab.open(url, `${view}key=${key}&reveal=1`);
    await tab.shows("What looks secret is hidden");
    expect(answers.join(), view).toContain('"isSecret":true');
    expect(answers.join(), view).not.toMatch(secret);
    await tab.button("Reveal").click();
    await tab.shows(secret);
    await tab.button("Hide").click();
    await tab.shows("What looks secret is hidden");
    await expect(tab.main).not.toContainText(secret);
  }
});

test("a search does not look into secrets", async ({ tab, netcd }) => {
  await tab.open(netcd.url, "/keys?text=not-a-secret&values=1");
  await tab.shows("Nothing matches", "The values of secrets are not searched.");
});
