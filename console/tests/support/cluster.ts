import { freePort, type Program, type Sandbox } from "./sandbox.ts";

interface Options {
  /** The server; netcd's by default. */
  program?: string;
  size?: number;
  snapshot?: string;
  flags?: string[];
}

type Bytes = string | Buffer;

const base64 = (bytes: Bytes) => Buffer.from(bytes).toString("base64");

export class Cluster {
  private constructor(
    readonly sandbox: Sandbox,
    readonly members: { name: string; url: string; program: Program }[],
  ) {}

  static async start(sandbox: Sandbox, { program = "etcd", size = 1, snapshot, flags = [] }: Options = {}) {
    const places = [];
    for (let number = 1; number <= size; number++) {
      const [url, peerUrl] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
      places.push({ name: `etcd-${number}`, url, peerUrl });
    }
    const all = places.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
    const members = await Promise.all(
      places.map(async ({ name, url, peerUrl }) => {
        const identity = [
          `--name=${name}`,
          `--data-dir=${name}`,
          `--initial-cluster=${all}`,
          `--initial-advertise-peer-urls=${peerUrl}`,
        ];
        if (snapshot) await sandbox.run("etcdutl", "snapshot", "restore", snapshot, ...identity);
        const urls = [`--listen-peer-urls=${peerUrl}`, `--listen-client-urls=${url}`, `--advertise-client-urls=${url}`];
        return { name, url, program: sandbox.start(program, ...identity, ...urls, ...flags) };
      }),
    );
    for (const { url, program: member } of members) {
      await member.until(() =>
        fetch(`${url}/health`).then(
          (response) => response.ok,
          () => false,
        ),
      );
    }
    return new Cluster(sandbox, members);
  }

  get endpoints(): string {
    return `--endpoints=${this.members.map(({ url }) => url.replace("http://", "")).join()}`;
  }

  etcdctl(...words: string[]): Promise<string> {
    return this.sandbox.run("etcdctl", this.endpoints, "--command-timeout=60s", "--dial-timeout=60s", ...words);
  }

  console(...flags: string[]): Promise<string> {
    return this.sandbox.console("etcdctl", this.endpoints, ...flags);
  }

  /** Calls the JSON gateway, which takes any bytes and starts no program. Returns the store's revision. */
  async call(path: string, request: object): Promise<number> {
    const response = await fetch(`${this.members[0]?.url ?? ""}/v3/${path}`, {
      method: "POST",
      body: JSON.stringify(request),
    });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    return Number(((await response.json()) as { header: { revision: string } }).header.revision);
  }

  put(key: Bytes, value: Bytes, lease = 0): Promise<number> {
    return this.call("kv/put", { key: base64(key), value: base64(value), lease });
  }

  async putAll(keys: string[], value: string): Promise<void> {
    for (let start = 0; start < keys.length; start += 100) {
      const puts = keys.slice(start, start + 100).map((key) => ({ key: base64(key), value: base64(value) }));
      await this.call("kv/txn", { success: puts.map((requestPut) => ({ requestPut })) });
    }
  }

  delete(key: Bytes): Promise<number> {
    return this.call("kv/deleterange", { key: base64(key) });
  }

  /** Stores an object as the API server would. */
  async putObject(key: string, object: object): Promise<number> {
    const file = this.sandbox.write(`${key.replaceAll("/", "_")}.json`, JSON.stringify(object));
    return this.put(key, Buffer.from(await this.sandbox.bash(`etcdctl k8s encode < ${file} | base64`), "base64"));
  }
}
