// The latest changes. For a cluster, the feed follows them while the tab is visible, and reconnects where it was.
import { useEffect, useState } from "preact/hooks";
import { apiUrl, ask, whenVisible, type Failure } from "../../api.ts";
import type { ChangeKind } from "../../parts/Badges.tsx";
import type { Parameters } from "../../router.ts";

export interface FeedRow {
  revision: number;
  /** Null if the change was made before the console started. */
  time: number | null;
  isExact: boolean;
  change: ChangeKind;
  key: string;
  kind: string;
  bytes: number;
}

interface Batch {
  rows: FeedRow[];
  skipped: number;
  kinds: string[];
  /** The first revision that was asked for, and the last one that was seen. */
  first: number;
  revision: number;
  /** Why the cluster does not answer. */
  problem?: string | null;
  knownSince?: number | null;
}

export interface Feed {
  /** Newest first; undefined until the first answer. */
  rows?: FeedRow[];
  kinds: string[];
  /** Whether changes are missing between the rows. */
  hasGaps: boolean;
  /** Changes without a time were made before this time. */
  knownSince?: number | null;
  error?: Failure;
  command?: string | null;
}

const rowsMax = 5000;

export function useFeed(parameters: Parameters, follows: boolean): Feed {
  const url = apiUrl("recent", parameters);
  const [feed, setFeed] = useState<Feed>({ kinds: [], hasGaps: false });
  useEffect(() => {
    setFeed(({ kinds }) => ({ kinds, hasGaps: false }));
    const end = new AbortController();
    let seen = 0;
    const connect = () => {
      const hidden = new AbortController();
      const signal = AbortSignal.any([end.signal, hidden.signal]);
      if (follows) document.addEventListener("visibilitychange", () => document.hidden && hidden.abort(), { signal });
      const since = seen;
      let isFirst = true;
      void ask<Batch>(
        since ? `${url}${url.includes("?") ? "&" : "?"}since=${since}` : url,
        signal,
        ({ answer, error }) => {
          if (error) setFeed((last) => ({ ...last, error }));
          if (error?.kind === "restored") seen = 0;
          if (!answer) return;
          const startsAnew = isFirst && (since === 0 || answer.first <= since);
          const hasJumped = isFirst && since > 0 && answer.first > since + 1;
          [seen, isFirst] = [answer.revision, false];
          setFeed((last) => ({
            rows: [...answer.rows.toReversed(), ...(startsAnew ? [] : (last.rows ?? []))].slice(0, rowsMax),
            kinds: [...new Set([...last.kinds, ...answer.kinds])].sort(),
            hasGaps: last.hasGaps || hasJumped || (answer.skipped > 0 && !!last.rows?.length),
            error: answer.problem ? { kind: "unreachable", message: answer.problem } : undefined,
            knownSince: answer.knownSince,
            command: answer.command,
          }));
        },
      ).then(() => {
        hidden.abort();
        if (follows && !end.signal.aborted) whenVisible(2000, end.signal, connect);
      });
    };
    connect();
    return () => end.abort();
  }, [url, follows]);
  return feed;
}
