// The folders of the tree that are open. A folder loads as it is scrolled, and forgets its entries when it is closed.
import { apiUrl, ask, type Failure } from "../../api.ts";
import { foldersOf, isBefore } from "../../text.ts";

/** A folder has a number of keys, and a key has null. The bytes are null until they are measured. */
export type Entry = [path: string, keys: number | null, bytes: number | null];

interface Listing {
  entries: Entry[];
  next: string;
  /** Whether the server has measured all that it was going to. */
  isFinal: boolean;
  rows?: (Row & { kind: "entry" })[];
}

interface Folder {
  /** The listings by the key at which they start, in order. */
  pages: Map<string, Listing>;
  abort: AbortController;
  /** The keys at which the listings start that have not answered yet. */
  waiting: Set<string>;
  error?: Failure;
  command?: string | null;
}

export type Row = { id: string; folder: string; level: number } & (
  | { kind: "entry"; entry: Entry; isOpen: boolean }
  | { kind: "earlier" | "later" | "loading"; next: string }
  | { kind: "error"; error: Failure }
);

/** A folder holds this many entries. After that, the user moves on to the next ones. */
const entriesMax = 120_000;

export class Folders {
  private readonly folders = new Map<string, Folder>();
  /** The key or folder that the tree is on its way to. */
  private target: string | null = null;

  /** The keys that {@link measure} has read for the current listing; null unless it runs. */
  measured: number | null = null;

  constructor(
    readonly root: string,
    private readonly revision: string | undefined,
    private readonly changed: () => void,
  ) {}

  /** Whether the server has left out sizes, because they need too many values. */
  get hasUnmeasured(): boolean {
    return this.measured === null && this.unmeasured().length > 0;
  }

  /** Gets the missing sizes, one listing after the other. */
  measure(): void {
    const run = async () => {
      for (const { path, from, folder } of this.unmeasured().reverse()) {
        const url = apiUrl("folder", { prefix: path, from, rev: this.revision, measure: true });
        await ask<Listing>(url, folder.abort.signal, ({ answer, progress, error }) => {
          const sizes = new Map(answer?.entries.map(([one, , size]) => [one, size]));
          for (const entry of folder.pages.get(from)?.entries ?? []) entry[2] = sizes.get(entry[0]) ?? entry[2];
          folder.error ??= error;
          this.measured = progress ?? this.measured;
          this.changed();
        });
      }
      this.measured = null;
      this.changed();
    };
    this.measured = 0;
    this.changed();
    void run();
  }

  get(path: string): Readonly<Folder> | undefined {
    return this.folders.get(path);
  }

  /** Lists a folder anew, from its start or from a key. */
  open(path: string, from = ""): void {
    this.close(path);
    this.folders.set(path, { pages: new Map(), abort: new AbortController(), waiting: new Set() });
    this.load(path, from);
  }

  close(path: string): void {
    for (const [other, folder] of this.folders) {
      if (other.startsWith(path)) {
        folder.abort.abort();
        this.folders.delete(other);
      }
    }
    this.changed();
  }

  /** Opens the folders above a key, each at the place where the way leads on. */
  reveal(target: string): void {
    this.target = target.startsWith(this.root) ? target : null;
    if (this.folders.has(this.root)) this.approach();
    else this.open(this.root);
  }

  load(path: string, from: string): void {
    const folder = this.folders.get(path);
    if (!folder || folder.waiting.has(from)) return;
    folder.waiting.add(from);
    folder.error = undefined;
    const url = apiUrl("folder", { prefix: path, from, rev: this.revision });
    void ask<Listing>(url, folder.abort.signal, ({ answer, error }) => {
      const isFirst = !folder.pages.has(from);
      if (answer) {
        folder.pages.set(from, answer);
        folder.command = answer.command;
      }
      if (error && isFirst) folder.error = error;
      if (answer ?? error) folder.waiting.delete(from);
      if (answer && isFirst) this.proceed(answer, from);
      this.changed();
    });
    this.changed();
  }

  rows(path = this.root, level = 1, rows: Row[] = []): Row[] {
    const folder = this.folders.get(path);
    if (!folder) return rows;
    const place = { folder: path, level };
    const [start] = folder.pages.keys();
    if (start) rows.push({ ...place, id: `<${path}`, kind: "earlier", next: "" });
    let [entries, next] = [0, folder.pages.size === 0 ? null : ""];
    for (const page of folder.pages.values()) {
      for (const row of this.closedRows(page, path, level)) {
        const [inner, keys, size] = row.entry;
        if (keys === null || !this.folders.has(inner)) {
          rows.push(row);
          continue;
        }
        const open = { ...row, isOpen: true };
        const start = rows.push(open);
        this.rows(inner, level + 1, rows);
        if (size === null) open.entry = [inner, keys, sumOf(rows.slice(start), level + 1)];
      }
      entries += page.entries.length;
      next = page.next;
    }
    const id = `>${path}`;
    if (folder.error) rows.push({ ...place, id, kind: "error", error: folder.error });
    else if (next !== "")
      rows.push({ ...place, id, kind: entries < entriesMax ? "loading" : "later", next: next ?? "" });
    return rows;
  }

  /** Making the rows of 100,000 keys at each change would make scrolling stutter, so they are kept. */
  private closedRows(page: Listing, folder: string, level: number) {
    return (page.rows ??= page.entries.map((entry) => {
      return { folder, level, id: rowId(entry[0], entry[1] !== null), kind: "entry", entry, isOpen: false };
    }));
  }

  private unmeasured() {
    return [...this.folders].flatMap(([path, folder]) =>
      [...folder.pages]
        .filter(
          ([, page]) => page.isFinal && page.entries.some(([one, , size]) => size === null && !this.folders.has(one)),
        )
        .map(([from]) => ({ path, from, folder })),
    );
  }

  /** Opens the only folder among a few entries, because the user would do that next. */
  private proceed({ entries, next }: Listing, from: string): void {
    const [only, other] = entries.filter(([, keys]) => keys !== null);
    if (only && !other && entries.length <= 4 && !next && !from && foldersOf(only[0]).length < 32) {
      this.open(only[0]);
    }
    this.approach();
  }

  private approach(): void {
    const target = this.target;
    if (target === null) return;
    const way = [this.root, ...foldersOf(target).filter((one) => one.length > this.root.length)];
    for (const [step, path] of way.entries()) {
      const pages = [...(this.folders.get(path)?.pages ?? [])];
      const [first, last, wanted] = [pages[0], pages.at(-1), way[step + 1] ?? target];
      if (!this.folders.has(path)) this.open(path);
      if (!first || !last) return;
      if (wanted === path) break;
      if (isBefore(wanted, first[0]) || (last[1].next && !isBefore(wanted, last[1].next))) {
        this.open(path, wanted);
        return;
      }
      if (!pages.some(([, page]) => page.entries.some(([one]) => one === wanted))) break;
    }
    this.target = null;
  }
}

/** The bytes of all rows of a level; null unless they are complete and measured. */
function sumOf(rows: Row[], level: number): number | null {
  const sizes = rows.filter((row) => row.level === level).map((row) => (row.kind === "entry" ? row.entry[2] : null));
  return sizes.includes(null) ? null : sizes.reduce<number>((sum, size) => sum + (size ?? 0), 0);
}

/** A key may end with a slash, and so have the path of a folder. */
export const rowId = (path: string, isFolder: boolean): string => `${isFolder ? "/" : "="}${path}`;
