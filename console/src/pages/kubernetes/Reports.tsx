// The reports on all objects of a cluster or a namespace.
import type { ComponentChildren } from "preact";
import { useQuery, type Query } from "../../api.ts";
import { count, dateTime, plural } from "../../format.ts";
import { Card, Table } from "../../parts/Cards.tsx";
import { Empty, Loaded, Notice } from "../../parts/Status.tsx";
import { here, type Parameters } from "../../router.ts";

interface Props {
  place: Parameters;
}

interface Report<Row> {
  rows: Row[];
  hasMore: boolean;
  readAt: number;
}

interface Named {
  key: string;
  namespace: string;
  name: string;
}

const link = ({ key, name }: Named) => <a href={here({ key })}>{name}</a>;

const unread = (objects: number) =>
  objects > 0 && (
    <Notice tone="warn">Left out: {plural(objects, "object")} that cannot be read, encrypted or damaged.</Notice>
  );

interface FrameProps<Row, More> {
  title: string;
  query: Query<Report<Row> & More>;
  heads: string[];
  cells: (row: Row) => ComponentChildren[];
  notice: (report: More) => ComponentChildren;
  empty?: string;
}

function Frame<Row, More>({ title, query, heads, cells, notice, empty }: FrameProps<Row, More>) {
  return (
    <Card title={title} query={query} class="grow">
      <Loaded query={query}>
        {(report) => (
          <>
            {notice(report)}
            {report.rows.length > 0 ? (
              <Table label={title} heads={heads} rows={report.rows.map(cells)} />
            ) : (
              empty && <Empty title={empty} />
            )}
            {report.hasMore && (
              <Notice>These are the first {count(report.rows.length)}. Choose a namespace, or run the command.</Notice>
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}

export function Owners({ place }: Props) {
  type Row = Omit<Named, "key"> & { depth: number; kind: string; created: number | null; isMissing: boolean };
  return (
    <Frame<Row, { unreadable: number }>
      title="Owners, and what they own"
      query={useQuery("owners", place)}
      heads={["Object", "Namespace", "Created"]}
      cells={({ depth, kind, name, namespace, created, isMissing }) => [
        <span class={depth > 0 ? "owned" : ""} style={{ marginLeft: `${Math.max(0, depth - 1) * 22}px` }}>
          <a
            class={isMissing ? "muted" : ""}
            href={isMissing ? undefined : here({ view: null, kind, text: name, namespace })}
          >
            <span class="muted">{kind}</span> {name}
          </a>
        </span>,
        namespace,
        isMissing ? <span class="badge bad">missing</span> : created !== null && dateTime(created),
      ]}
      notice={({ unreadable }) => unread(unreadable)}
      empty="No object has an owner"
    />
  );
}

export function Secrets({ place }: Props) {
  return (
    <Frame<
      Named & { type: string; form: string; entries: string },
      { plain: number; all: number; copies: number; failures: string[] }
    >
      title="Secrets, and how they are stored"
      query={useQuery("secrets", place)}
      heads={["Name", "Namespace", "Stored", "Type", "~Entries"]}
      cells={(row) => [
        row.form.startsWith("plain text in") ? (
          <a href={here({ key: row.key, tab: "history" })}>{row.name}</a>
        ) : (
          link(row)
        ),
        row.namespace,
        <span class={`badge ${row.form.startsWith("plain text") || row.form === "<damaged>" ? "warn" : "good"}`}>
          {row.form}
        </span>,
        row.type,
        row.entries,
      ]}
      notice={({ plain, all, copies, failures }) =>
        all + copies > 0 && (
          <Notice tone={plain + copies > 0 ? "warn" : "good"}>
            <p>
              <strong>
                In plain text: {count(plain)} of {plural(all, "secret")}.
              </strong>{" "}
              {copies > 0 && `Earlier values of ${plural(copies, "secret")} are in plain text. `}
              {plain + copies > 0
                ? "Anybody who has the database or a backup can read them."
                : "The members' logs may still have earlier values."}
            </p>
            {failures.map((failure) => (
              <p key={failure}>Not searched: {failure}</p>
            ))}
          </Notice>
        )
      }
      empty="There are no secrets"
    />
  );
}

export function NodePorts({ place }: Props) {
  return (
    <Frame<Named & { nodePort: number; type: string; port: string }, { unreadable: number }>
      title="Ports that are open on every node"
      query={useQuery("node-ports", place)}
      heads={["Node port", "Service", "Namespace", "Type", "Port"]}
      cells={(row) => [<strong>{row.nodePort}</strong>, link(row), row.namespace, row.type, row.port]}
      notice={({ unreadable }) => unread(unreadable)}
      empty="No service has a node port"
    />
  );
}

export function Problems({ place }: Props) {
  return (
    <Frame<Named & { problem: string; detail: string }, { objects: number; encrypted: number; summary: string }>
      title="Damaged, stuck and orphaned objects"
      query={useQuery("problems", place)}
      heads={["Problem", "Object", "Namespace", "~Detail"]}
      cells={(row) => [
        <span class={`badge ${row.problem.startsWith("un") ? "bad" : "warn"}`}>{row.problem}</span>,
        link(row),
        row.namespace,
        row.detail,
      ]}
      notice={({ objects, encrypted, summary }) => (
        <Notice tone={summary ? "warn" : "good"}>
          {summary
            ? `Problems in ${plural(objects, "object")}: ${summary}.`
            : `No problems in ${plural(objects, "object")}.`}
          {encrypted > 0 && ` Not checked, because they are encrypted: ${count(encrypted)}.`}
        </Notice>
      )}
    />
  );
}
