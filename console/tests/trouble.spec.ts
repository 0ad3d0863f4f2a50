// Clusters that have nothing to show, or that stop answering.
import { Cluster } from "./support/cluster.ts";
import { freePort, repository } from "./support/sandbox.ts";
import { phone } from "./support/tab.ts";
import { expect, test } from "./support/test.ts";

test.describe("on a light phone", () => {
  test.use(phone);
  test("every page says that an empty store is empty", async ({ tab, sandbox }) => {
    await tab.open(await (await Cluster.start(sandbox)).console());
    const pages = {
      Overview: /Keys\s+0\s+revision 1/,
      Keys: "The store is empty",
      Kubernetes: "This store has no objects of Kubernetes",
      "Time machine": "No key differs",
      Live: "No change yet",
      Space: "No key takes any space",
      "Leases and users": "There are no leases",
      "Users and roles": "There are no users",
    };
    for (const [name, text] of Object.entries(pages)) {
      await tab.link(name).click();
      await tab.shows(text);
      await expect(tab.page.getByRole("alert")).toHaveCount(0);
      await tab.isAccessible();
    }
  });
});

test("the overview notices that a member of three has died", async ({ tab, sandbox }) => {
  const cluster = await Cluster.start(sandbox, { size: 3 });
  await tab.open(await cluster.console());
  await tab.shows("3 of 3 answer", "as of");
  await cluster.members[2]?.program.kill();
  await tab.shows("2 of 3 answer");
  await expect(tab.region("Members").getByRole("row", { name: "etcd-3" })).toContainText("no answer");
  await expect(tab.region("Verdict")).toContainText("etcd-3");
  await expect(tab.region("Verdict").getByRole("heading")).toHaveText(/Needs attention|Critical/);
  await tab.isAccessible();
});

test("the overview does not show a kept verdict that no longer holds", async ({ tab, sandbox }) => {
  const cluster = await Cluster.start(sandbox, { size: 3 });
  await tab.open(await cluster.console());
  await tab.shows("3 of 3 answer", "as of");
  await tab.link("Keys").click();
  await Promise.all(cluster.members.slice(1).map((member) => member.program.kill()));
  await tab.link("Overview").click();
  await expect(tab.region("Verdict").getByRole("heading")).toHaveText("Critical");
});

const refused = "The cluster does not accept the credentials";

test("after a change of the password, the pages blame the credentials", async ({ tab, sandbox }) => {
  const cluster = await Cluster.start(sandbox, { flags: ["--bcrypt-cost=4"] });
  await cluster.put("greeting", "hello");
  await cluster.call("auth/user/add", { name: "root", password: "first" });
  await cluster.call("auth/user/grant", { user: "root", role: "root" });
  await cluster.call("auth/enable", {});
  await tab.open(await cluster.console("--user=root:first"), "/keys?key=greeting");
  await tab.shows("hello");
  await sandbox.bash(
    `echo second | etcdctl ${cluster.endpoints} --user=root:first user passwd root --interactive=false`,
  );
  await tab.link("History").click();
  await tab.shows(refused);
  await tab.isAccessible();
  for (const name of ["Overview", "Kubernetes", "Time machine", "Live", "Space", "Leases and users"]) {
    await tab.link(name).click();
    await expect(tab.page.getByRole("heading", { level: 1 })).toHaveText(name);
    await tab.shows(refused);
  }
});

test("with an expired client certificate, the pages say so", async ({ tab, sandbox }) => {
  await sandbox.run(`${repository}/tools/make-certs`, ".");
  await sandbox.bash(`openssl req -new -key healthcheck-client.key -subj /CN=ada |
    openssl x509 -req -CA ca.crt -CAkey ca.key -days 0 -out expired.crt`);
  const [url, peerUrl] = [`https://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const member = sandbox.start(
    "etcd",
    ...[`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`, `--listen-peer-urls=${peerUrl}`],
    ...["--cert-file=server.crt", "--key-file=server.key", "--trusted-ca-file=ca.crt", "--client-cert-auth"],
  );
  const client = (file: string) => [
    `--endpoints=${url}`,
    "--cacert=ca.crt",
    `--cert=${file}`,
    "--key=healthcheck-client.key",
  ];
  const works = (file: string) =>
    sandbox.run("etcdctl", ...client(file), "get", "a").then(
      () => true,
      () => false,
    );
  await member.until(() => works("healthcheck-client.crt"));
  await member.until(() =>
    sandbox.bash("! openssl verify -CAfile ca.crt expired.crt").then(
      () => true,
      () => false,
    ),
  );
  await tab.open(await sandbox.console("etcdctl", ...client("expired.crt")));
  await tab.shows(/certificate.* expired/);
  await tab.link("Keys").click();
  await tab.shows("Select a key", /expired/);
});

test("a tab without the token shows no data, and says what to do", async ({ tab, netcd }) => {
  await tab.open(netcd.url.replace(/\?.*/, ""), "/keys");
  await expect(tab.page.locator("body")).toContainText("Open the address that the console printed");
  await tab.open(netcd.url, "/keys");
  await tab.shows("registry/");
  await tab.page.evaluate(() => localStorage.clear());
  await tab.page.reload();
  await tab.shows("This tab has no valid token");
  await tab.isAccessible();
});

test("a compacted revision in a URL leads back to the present", async ({ tab, sandbox }) => {
  const cluster = await Cluster.start(sandbox);
  const gone = await cluster.put("colour", "red");
  await cluster.call("kv/compaction", { revision: await cluster.put("colour", "green"), physical: true });
  const url = await cluster.console();
  for (const [path, text] of [
    [`/keys?key=colour&rev=${gone}`, "green"],
    [`/time?a=${gone}`, "No key differs"],
  ] as const) {
    await tab.open(url, path);
    await tab.shows("That revision is gone");
    await tab.link("Show the present").first().click();
    await tab.shows(text);
    await expect(tab.page.getByRole("alert")).toHaveCount(0);
  }
});
