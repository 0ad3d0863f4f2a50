import { useQuery } from "../../api.ts";
import { PageHead, ReloadButton, Tabs } from "../../parts/Controls.tsx";
import { Loaded, PrefixChoice } from "../../parts/Status.tsx";
import { here, href, type Route } from "../../router.ts";
import { useSource } from "../../source.ts";
import type { StoreState } from "../../state.ts";
import { BringBack } from "./BringBack.tsx";
import { Comparison } from "./Comparison.tsx";
import { Moment } from "./Moment.tsx";
import { Revert } from "./Revert.tsx";

/** Without a choice, the comparison reaches this many revisions back. */
const usualDistance = 100;

export function TimeMachine({ query }: { query: Route["query"] }) {
  const source = useSource();
  // A user who may read only some keys must name one to ask for the revisions.
  const ofAll = useQuery<StoreState>("state");
  const isLimited = ofAll.error?.kind === "denied";
  const ofPrefix = useQuery<StoreState>("state", isLimited ? { prefix: query.prefix } : null);
  const state = isLimited ? ofPrefix : ofAll;
  const view = query.view === "restore" || query.view === "revert" ? query.view : "compare";
  const subject = [query.key, query.prefix, query.namespace, query.rev, query.backup].join();
  return (
    <div class="page fill time">
      <PageHead title="Time machine">
        {source.backup && (
          <Tabs
            isSmall
            label="Source"
            current={query.backup ? "backup" : "cluster"}
            tabs={{ cluster: "The cluster's history", backup: "The backup" }}
            link={(name) => href("time", { view: query.view, backup: name === "backup" })}
          />
        )}
        <ReloadButton reload={state.reload} />
      </PageHead>
      <Tabs
        label="Views"
        current={view}
        tabs={{ compare: "Compare", revert: "Revert", restore: "Bring back" }}
        link={(name) =>
          here({ view: name !== "compare" && name, key: null, prefix: null, namespace: null, rev: null, from: null })
        }
      />
      {view === "restore" ? (
        <BringBack key={subject} query={query} />
      ) : view === "revert" ? (
        <Revert key={subject} query={query} />
      ) : (
        <Loaded query={state}>
          {(data) => {
            const b = Number(query.b) || data.revision;
            const a = Number(query.a) || Math.max(data.oldest, b - usualDistance);
            return (
              <>
                <div class={`moments ${query.key ? "wide-only" : ""}`}>
                  <Moment
                    title="From"
                    revision={a}
                    state={data}
                    link={(one) => here({ a: one, b: one > b ? one : query.b, from: null })}
                  />
                  <Moment
                    title="To"
                    revision={b}
                    state={data}
                    link={(one) => here({ b: one, a: Math.min(a, one), from: null })}
                  />
                </div>
                <Comparison a={a} b={b} query={query} refresh={state.reload} />
              </>
            );
          }}
        </Loaded>
      )}
      {view === "compare" && state.error?.kind === "denied" && <PrefixChoice parameter="prefix" />}
    </div>
  );
}
