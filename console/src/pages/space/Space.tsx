import { useState } from "preact/hooks";
import { useQuery } from "../../api.ts";
import { bytes, count, plural } from "../../format.ts";
import { Card, Table, Tile } from "../../parts/Cards.tsx";
import { PageHead } from "../../parts/Controls.tsx";
import { Empty, Loaded, PrefixChoice } from "../../parts/Status.tsx";
import { href, type Route } from "../../router.ts";
import { useSource } from "../../source.ts";
import type { StoreState } from "../../state.ts";
import { foldersOf, keyName } from "../../text.ts";
import { Quota } from "./Quota.tsx";
import { Treemap } from "./Treemap.tsx";

interface SpaceRow {
  path: string;
  keys: number;
  bytes: number;
  oldRevisions: number;
  oldBytes: number;
  writers: string[];
}

interface SpaceAnswer {
  /** The folder that has most of the keys. The rows are its entries, and what lies outside of it. */
  inner: string;
  total: SpaceRow;
  rows: SpaceRow[];
  busiest: SpaceRow[];
  others: { count: number; bytes: number; oldBytes: number };
  readAt: number;
}

/** Measuring reads every value, so the user decides that for a large cluster. */
const measuredBytesMax = 500e6;

export function Space({ query: { prefix = "" } }: { query: Route["query"] }) {
  const isCluster = useSource().kind === "cluster";
  const state = useQuery<StoreState>("state", { prefix: isCluster && prefix });
  const [isWanted, setWanted] = useState(false);
  const size = state.data?.size;
  const measures = isWanted || !isCluster || (size ?? Infinity) <= measuredBytesMax;
  const space = useQuery<SpaceAnswer>("space", measures ? { prefix } : null);
  const { total, inner = prefix } = space.data ?? {};
  const name = ({ path }: SpaceRow, above = prefix) =>
    path === inner || path === prefix
      ? `${keyName(path.slice(prefix.length))} (keys in no subfolder)`
      : keyName(path.slice((path.startsWith(above) ? above : prefix).length).slice(0, 300));
  const link = ({ path, keys }: SpaceRow) =>
    path === inner || path === prefix
      ? href("keys", { prefix: path })
      : path.endsWith("/")
        ? href("space", { prefix: path })
        : href("keys", { key: path, tab: keys === 0 && "history" });
  const named = (row: SpaceRow) => <a href={link(row)}>{name(row)}</a>;
  return (
    <div class="page">
      <PageHead title="Space" />
      <div class="tiles">
        <Tile name="Live" value={total ? bytes(total.bytes) : "–"}>
          {total && plural(total.keys, "key")}
        </Tile>
        <Tile name="Old" value={total ? bytes(total.oldBytes) : "–"}>
          {total && plural(total.oldRevisions, "old revision")}
        </Tile>
        {isCluster ? (
          <Quota />
        ) : (
          !!size && (
            <Tile name="Database" value={bytes(size)}>
              with its free pages and indexes
            </Tile>
          )
        )}
      </div>
      <Card
        title="Bytes by prefix"
        query={space}
        tools={
          <span class="legend">
            <i class="swatch live" /> live <i class="swatch old" /> old
          </span>
        }
      >
        <nav class="crumbs" aria-label="Prefix">
          <a href={href("space")}>All keys</a>
          {foldersOf(prefix)
            .filter((one) => one !== "/")
            .map((one, index, all) => (
              <a key={one} href={href("space", { prefix: one })}>
                {keyName(one.slice(all[index - 1]?.length ?? 0))}
              </a>
            ))}
        </nav>
        {!measures && size !== undefined ? (
          <div class="empty">
            <p>
              Measuring reads every value {prefix ? "below this prefix" : `of the ${bytes(size)}`}, with pauses that
              spare the cluster.
            </p>
            <div>
              <button class="primary" onClick={() => setWanted(true)}>
                Measure
              </button>
            </div>
          </div>
        ) : (
          <Loaded query={!measures && state.error ? { ...state, data: undefined } : space}>
            {({ rows, others }) =>
              rows.length === 0 ? (
                <Empty title="No key takes any space" />
              ) : (
                <Treemap
                  shares={[
                    ...rows.map((row) => ({ ...row, name: name(row, inner), link: link(row) })),
                    { ...others, name: `${count(others.count)} others` },
                  ]}
                />
              )
            }
          </Loaded>
        )}
      </Card>
      {(state.error ?? space.error)?.kind === "denied" && <PrefixChoice parameter="prefix" />}
      {space.data && space.data.rows.length > 0 && (
        <div class="halves">
          <Card title="Largest">
            <Table
              label="Largest"
              heads={["~Name", ">Keys", ">Live", ">Old"]}
              rows={space.data.rows.map((row) => [named(row), count(row.keys), bytes(row.bytes), bytes(row.oldBytes)])}
            />
          </Card>
          <Card title="Changes most">
            {space.data.busiest.length === 0 ? (
              <Empty title="No key has an old revision" />
            ) : (
              <Table
                label="Changes most"
                heads={["~Name", ">Old revisions", "Written by"]}
                rows={space.data.busiest.map((row) => [
                  named(row),
                  count(row.oldRevisions),
                  <span class="clipped writers" title={row.writers.join(", ")}>
                    {row.writers.join(", ") || "–"}
                  </span>,
                ])}
              />
            )}
          </Card>
        </div>
      )}
    </div>
  );
}
