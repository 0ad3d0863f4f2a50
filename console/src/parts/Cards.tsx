import type { ComponentChildren } from "preact";
import type { Query } from "../api.ts";
import { clock } from "../format.ts";
import { here } from "../router.ts";
import { Command } from "./Command.tsx";
import { ReloadButton } from "./Controls.tsx";

interface TableProps {
  label: string;
  /** A head that begins with ">" has numbers, and one that begins with "~" has text that wraps. */
  heads: string[];
  rows: ComponentChildren[][];
}

export function Table({ label, heads, rows }: TableProps) {
  const classes = heads.map((head) => ({ ">": "number", "~": "wraps" })[head.charAt(0)]);
  return (
    <div class="scroll table" tabIndex={0} role="group" aria-label={label}>
      <table>
        <thead>
          <tr>
            {heads.map((head, column) => (
              <th key={column} class={classes[column]}>
                {head.replace(/^[>~]/, "")}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((cells, row) => (
            <tr key={row}>
              {cells.map((cell, column) => (
                <td key={column} class={classes[column]}>
                  {cell}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** Links to the first page and the next one, where a parameter says at which row a page starts. */
export function Pager({ name, current, next }: { name: string; current: string | undefined; next: string }) {
  if (!current && !next) return null;
  return (
    <div class="bar pager">
      {current ? (
        <a class="button" href={here({ [name]: null })}>
          First page
        </a>
      ) : (
        <span />
      )}
      {next && (
        <a class="button" href={here({ [name]: next })}>
          Next page
        </a>
      )}
    </div>
  );
}

interface CardProps {
  title: string;
  /** Gives the card its command, and the time at which the server read the answer. */
  query?: Query<{ readAt?: number }>;
  tools?: ComponentChildren;
  class?: string;
  children: ComponentChildren;
}

export function Card({ title, query, tools, children, class: extra = "" }: CardProps) {
  const readAt = query?.data?.readAt;
  return (
    <section class={`card ${extra}`} aria-label={title}>
      <div class="bar">
        <h2 class="grow">{title}</h2>
        {tools}
        {query && readAt && (
          <span class="inline">
            {query.isLoading ? <span class="spinner" /> : `as of ${clock(readAt)}`}
            <ReloadButton reload={query.reload} />
          </span>
        )}
      </div>
      {children}
      <Command text={query?.data?.command} />
    </section>
  );
}

export function Tile({
  name,
  value,
  children,
}: {
  name: string;
  value: ComponentChildren;
  children?: ComponentChildren;
}) {
  return (
    <div class="card tile">
      <span class="muted">{name}</span>
      <strong>{value}</strong>
      <span class="muted">{children}</span>
    </div>
  );
}

/** A bar for a share. The text beside it must say the same. */
export function Meter({ share }: { share: number }) {
  return (
    <span class={`meter ${share >= 0.9 ? "bad" : share >= 0.8 ? "warn" : ""}`} aria-hidden="true">
      <span style={{ width: `${Math.min(100, share * 100)}%` }} />
    </span>
  );
}
