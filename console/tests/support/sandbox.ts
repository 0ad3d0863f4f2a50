import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";

export const repository = fileURLToPath(new URL("../../..", import.meta.url));

/** The user's variables for etcd, AWS, Kubernetes and proxies must not lead a test to a real cluster. */
const env = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(ETCD|AWS_|KUBE)|_proxy$/i.test(name))),
  PATH: `${process.env.NETCD_BIN ?? ""}:${process.env.PATH ?? ""}`,
};

// Each worker has its own ports, below those of the other tests. Browsers and fetch refuse port 10080.
const portsOfWorker = 500;
const firstPort = 10_100 + (Number(process.env.TEST_PARALLEL_INDEX) % 7) * portsOfWorker;
let portsTried = process.pid * 37;

export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < portsOfWorker; attempt++) {
    const port = firstPort + (portsTried++ % portsOfWorker);
    const server = createServer().listen(port, "127.0.0.1");
    if (
      await once(server, "listening").then(
        () => true,
        () => false,
      )
    ) {
      await once(server.close(), "close");
      return port;
    }
  }
  throw new Error("no port is free");
}

export class Program {
  output = "";
  errors = "";
  /** The exit code; null after a signal. */
  readonly ended: Promise<number | null>;

  constructor(readonly child: ChildProcess) {
    child.stdout?.setEncoding("utf8").on("data", (text: string) => (this.output += text));
    child.stderr?.setEncoding("utf8").on("data", (text: string) => (this.errors += text));
    this.ended = once(child, "close").then(() => child.exitCode);
  }

  /** Asks until there is an answer, and fails with the program's errors if it ends before. */
  async until<T>(ask: () => T | Promise<T>): Promise<NonNullable<T>> {
    while (this.child.exitCode === null && this.child.signalCode === null) {
      const answer = await ask();
      if (answer) return answer;
      await new Promise((resolve) => setTimeout(resolve, 25));
    }
    throw new Error(`${this.child.spawnargs.join(" ")} has ended:\n${this.errors}`);
  }

  async kill(): Promise<void> {
    this.child.kill("SIGKILL");
    await this.ended;
  }
}

/** A temporary folder, and the programs that run in it. */
export class Sandbox {
  readonly folder = mkdtempSync(join(tmpdir(), "netcd-console-"));
  private readonly programs: Program[] = [];

  start(name: string, ...words: string[]): Program {
    const program = new Program(spawn(name, words, { cwd: this.folder, env }));
    this.programs.push(program);
    return program;
  }

  /** Runs a program that must succeed, and returns its output. */
  async run(name: string, ...words: string[]): Promise<string> {
    const program = this.start(name, ...words);
    program.child.stdin?.end();
    if ((await program.ended) !== 0) throw new Error(`${[name, ...words].join(" ")} failed:\n${program.errors}`);
    return program.output;
  }

  bash(line: string): Promise<string> {
    return this.run("bash", "-o", "pipefail", "-ec", line);
  }

  write(name: string, content: string | Buffer): string {
    writeFileSync(join(this.folder, name), content);
    return name;
  }

  /** Unpacks what a real API server has stored. tests/fixtures/README.md describes it. */
  registry(): string {
    const packed = readFileSync(join(repository, "tests/fixtures/kube-registry.snap.gz"));
    return this.write("kube-registry.snap", gunzipSync(packed));
  }

  /** Starts a console, and returns the URL that it prints. */
  async console(name: "etcdctl" | "etcdutl", ...flags: string[]): Promise<string> {
    const program = this.start(name, "console", `--listen=127.0.0.1:${await freePort()}`, ...flags);
    return program.until(() => /^(http\S+)\n/.exec(program.output)?.[1]);
  }

  async close(): Promise<void> {
    await Promise.all(this.programs.map((program) => program.kill()));
    rmSync(this.folder, { recursive: true });
  }
}
