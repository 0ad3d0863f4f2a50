import { useQuery } from "../../api.ts";
import { count } from "../../format.ts";
import { Pager, Table } from "../../parts/Cards.tsx";
import { Command } from "../../parts/Command.tsx";
import { ReloadButton, SearchField } from "../../parts/Controls.tsx";
import { Empty, Loaded } from "../../parts/Status.tsx";
import { here, navigate, type Route } from "../../router.ts";

interface ObjectRow {
  key: string;
  namespace: string;
  name: string;
  /** Why the object cannot be read; it has no cells then. */
  problem: string;
  cells: string[];
}

interface ObjectList {
  kind: string;
  resource: string;
  isNamespaced: boolean;
  heads: string[];
  rows: ObjectRow[];
  next: string;
}

/** These come first in the list of kinds. */
const common = [
  "pods",
  "nodes",
  "deployments",
  "statefulsets",
  "daemonsets",
  "jobs",
  "services",
  "configmaps",
  "secrets",
  "namespaces",
];

const rank = (kind: string) => (common.includes(kind) ? common.indexOf(kind) : common.length);

const kindLink = (kind: string) => here({ kind, from: null, text: null, node: null });

export function Objects({ query: { kind = "pods", namespace, rev, text, node, from } }: { query: Route["query"] }) {
  const kinds = useQuery<{ kinds: [name: string, objects: number][] }>("kinds", { namespace, rev });
  const objects = useQuery<ObjectList>("objects", { kind, namespace, rev, text, node, from });
  const sorted = (kinds.data?.kinds ?? []).toSorted(([a], [b]) => rank(a) - rank(b));
  const current = sorted.some(([name]) => name === kind) ? kind : (objects.data?.resource ?? kind);
  const reload = () => {
    kinds.reload();
    objects.reload();
  };
  return (
    <div class="split kinds">
      <nav class="card wide-only" aria-label="Kinds">
        <div class="scroll">
          {/* If both requests fail, one message is enough. */}
          {!(kinds.error && objects.error) && (
            <Loaded query={kinds}>
              {() => (
                <ul class="links">
                  {sorted.map(([name, total]) => (
                    <li key={name}>
                      <a href={kindLink(name)} title={name} aria-current={name === current ? "true" : undefined}>
                        <span class="clipped">{name}</span>
                        <span class="muted">{count(total)}</span>
                      </a>
                    </li>
                  ))}
                </ul>
              )}
            </Loaded>
          )}
        </div>
      </nav>
      <section class="card" aria-label="Objects">
        <div class="bar">
          <h2 class="wide-only">{current}</h2>
          <select
            class="narrow-only"
            aria-label="Kind"
            value={current}
            onChange={(event) => navigate(kindLink(event.currentTarget.value))}
          >
            {[...new Set([...sorted.map(([name]) => name), current])].map((name) => (
              <option key={name} value={name}>
                {name}
              </option>
            ))}
          </select>
          {node && (
            <a class="badge info" href={here({ node: null, from: null })}>
              On {node} · show all
            </a>
          )}
          <SearchField
            label="Filter"
            value={text ?? ""}
            submit={(one) => navigate(here({ text: one, from: null }), { replace: !!text })}
          />
          <ReloadButton reload={reload} />
        </div>
        <Loaded query={objects}>
          {(list) => (
            <>
              {list.rows.length > 0 ? (
                <ObjectTable list={list} hasNamespaces={list.isNamespaced && !namespace} />
              ) : (
                <Empty title={`No ${list.resource} found`}>
                  {namespace && list.isNamespaced && `Only the namespace ${namespace} was searched.`}
                </Empty>
              )}
              <Pager name="from" current={from} next={list.next} />
            </>
          )}
        </Loaded>
        <Command text={objects.data?.command} />
      </section>
    </div>
  );
}

function ObjectTable({ list: { kind, heads, rows }, hasNamespaces }: { list: ObjectList; hasNamespaces: boolean }) {
  // Wide tables have columns that are empty for nearly all objects. The node matters more than its place suggests.
  const columns = heads
    .map((head, index) => ({ head, index }))
    .filter(
      ({ head, index }) =>
        head !== "NAME" && rows.some(({ cells }) => !["<none>", "", undefined].includes(cells[index])),
    )
    .sort((a, b) => Number(["STATUS", "NODE"].includes(b.head)) - Number(["STATUS", "NODE"].includes(a.head)));
  const podsOn = (name: string) => here({ kind: "pods", node: name, text: null, from: null });
  const cell = (head: string, value = "") =>
    value === "<none>" ? (
      <span class="muted">–</span>
    ) : head === "NODE" && kind === "Pod" ? (
      <a href={podsOn(value)}>{value}</a>
    ) : head === "STATUS" && value ? (
      <span class={`badge ${toneOf(value)}`}>{value}</span>
    ) : (
      value
    );
  return (
    <Table
      label="Objects"
      heads={[
        "Name",
        ...(hasNamespaces ? ["Namespace"] : []),
        ...(kind === "Node" ? ["Pods"] : []),
        ...columns.map(({ head }) => titled(head)),
      ]}
      rows={rows.map(({ key, name, namespace, problem, cells }) => [
        <>
          <a href={here({ key })}>{name}</a>
          {problem && (
            <>
              {" "}
              <span class={`badge ${problem === "damaged" ? "bad" : ""}`}>{problem}</span>
            </>
          )}
        </>,
        ...(hasNamespaces ? [namespace] : []),
        ...(kind === "Node" ? [<a href={podsOn(name)}>Show pods</a>] : []),
        ...columns.map(({ head, index }) => cell(head, cells[index])),
      ])}
    />
  );
}

const titled = (head: string) =>
  (head.charAt(0) + head.slice(1).toLowerCase()).replace(/\b(ip|os)\b/gi, (word) => word.toUpperCase());

const toneOf = (status: string) =>
  /^(Running|Ready|Active|Bound|Available|Complete)$/.test(status)
    ? "good"
    : /Err|Fail|BackOff|NotReady|Evicted|OOM|Lost/.test(status)
      ? "bad"
      : /Pending|Terminating|Creating|Init|Unknown/.test(status)
        ? "warn"
        : "";
