import { useEffect, useState } from "preact/hooks";
import { bytes, clock, dateTime } from "../../format.ts";
import { ChangeBadge } from "../../parts/Badges.tsx";
import { Command } from "../../parts/Command.tsx";
import { PageHead, SearchField } from "../../parts/Controls.tsx";
import { useVisibleRows } from "../../parts/rows.ts";
import { Empty, Loading, Notice, Problem } from "../../parts/Status.tsx";
import { here, href, navigate, type Route } from "../../router.ts";
import { useSource } from "../../source.ts";
import { keyName, typedKey } from "../../text.ts";
import { useFeed, type FeedRow } from "./feed.ts";

const periods: Partial<Record<string, number>> = { "last minute": 60, "last 5 minutes": 300 };

export function Live({ query: { prefix, kind, change, period } }: { query: Route["query"] }) {
  const isCluster = useSource().kind === "cluster";
  const feed = useFeed({ prefix, kind, change }, isCluster);
  const [paused, setPaused] = useState<FeedRow[] | null>(null);
  useEffect(() => setPaused(null), [prefix, kind, change, period]);
  // A change without a time may be of the period, if the console has started within it.
  const since = Date.now() - (periods[period ?? ""] ?? Infinity) * 1000;
  const rows = paused ?? feed.rows?.filter((row) => (row.time ?? feed.knownSince ?? Infinity) >= since);
  const choice = (label: string, name: string, value: string | undefined, all: string, options: string[]) => (
    <select
      aria-label={label}
      value={value ?? ""}
      onChange={(event) => navigate(here({ [name]: event.currentTarget.value }))}
    >
      <option value="">{all}</option>
      {[...new Set([...options, ...(value ? [value] : [])])].map((one) => (
        <option key={one} value={one}>
          {one}
        </option>
      ))}
    </select>
  );
  return (
    <div class="page fill">
      <PageHead title="Live">
        {isCluster ? (
          <>
            <span class={`badge ${feed.error ? "bad" : paused ? "" : "good"}`} role="status">
              {feed.error ? "interrupted" : paused ? "paused" : "following"}
            </span>
            <button onClick={() => setPaused(paused ? null : (rows ?? []))}>{paused ? "Go on" : "Pause"}</button>
          </>
        ) : (
          <span class="muted">Files do not change. These are the last changes in them.</span>
        )}
      </PageHead>
      <section class="card grow" aria-label="Changes">
        <div class="bar">
          <SearchField
            label="Only keys with this prefix"
            value={keyName(prefix ?? "")}
            submit={(text) => navigate(here({ prefix: typedKey(text) }), { replace: !!prefix })}
          />
          {(feed.kinds.length > 0 || kind) && choice("Kind", "kind", kind, "All kinds", feed.kinds)}
          {choice("Change", "change", change, "All changes", ["created", "changed", "deleted"])}
          {isCluster && choice("Period", "period", period, "All recent", Object.keys(periods))}
        </div>
        {feed.error && <Problem error={feed.error} />}
        {feed.hasGaps && (
          <Notice tone="warn">
            Some changes may be missing: there were too many at once, or a compaction has removed them.
          </Notice>
        )}
        {!rows ? (
          !feed.error && <Loading />
        ) : rows.length > 0 ? (
          <Rows rows={rows} isCluster={isCluster} />
        ) : (
          <Empty title={isCluster ? "No change yet" : "No change found"}>
            {isCluster && "Changes appear here as they happen."}
          </Empty>
        )}
        <Command text={feed.command} />
      </section>
    </div>
  );
}

function Rows({ rows, isCluster }: { rows: FeedRow[]; isCluster: boolean }) {
  const { scroller, first, end, height } = useVisibleRows(rows.length);
  const hasTimes = isCluster || rows.some((row) => row.time !== null);
  const when = ({ time, isExact }: FeedRow) =>
    time === null ? (
      <span title="Before the console started. etcd keeps no times.">earlier</span>
    ) : (
      <span title={dateTime(time)}>
        {isExact ? "" : "≈ "}
        {clock(time)}
      </span>
    );
  return (
    <>
      <div class="feed-row feed-head" aria-hidden="true">
        {hasTimes && <span class="when">Time</span>}
        <span class="revision">Revision</span>
        <span class="what">Change</span>
        <span class="grow">Key</span>
        <span class="size">Size</span>
      </div>
      <div ref={scroller} class="scroll feed">
        <ul style={{ height: `${rows.length * height}px`, paddingTop: `${first * height}px` }}>
          {rows.slice(first, end).map((row) => (
            <li key={`${row.revision} ${row.key}`}>
              <a
                class="feed-row"
                style={{ height: `${height}px` }}
                href={href("keys", { key: row.key, tab: "history" })}
              >
                {hasTimes && <span class="when">{when(row)}</span>}
                <span class="revision">{row.revision}</span>
                <span class="what">
                  <ChangeBadge change={row.change} />
                </span>
                <span class="grow key">
                  <bdi dir="ltr">{keyName(row.key.slice(0, 1000))}</bdi>
                </span>
                <span class="size">{row.change !== "deleted" && bytes(row.bytes)}</span>
              </a>
            </li>
          ))}
        </ul>
      </div>
    </>
  );
}
