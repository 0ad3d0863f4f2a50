import { useQuery } from "../../api.ts";
import { bytes, count, duration, plural, rate } from "../../format.ts";
import { Card, Table } from "../../parts/Cards.tsx";
import { PageHead, Tabs } from "../../parts/Controls.tsx";
import { Empty, Loaded, Notice } from "../../parts/Status.tsx";
import { href, type Route } from "../../router.ts";
import { useSource } from "../../source.ts";

interface Client {
  member: string;
  address: string;
  name: string;
  agent: string;
  /** The number of connections in this row, if they have closed during the sample. */
  closed: number;
  age: number;
  requests: number;
  writes: number;
  received: number;
  sent: number;
  watchers: number;
  slowWatchers: number;
  lag: number;
}

interface Survey {
  rows: Client[];
  answered: number;
  more: number;
  failures: { endpoint: string; text: string; needsNetcd: boolean }[];
  readAt?: number;
}

const orders = { requests: "Requests", writes: "Writes", bytes: "Bytes", watchers: "Watchers", lag: "Lag" };
const numbers = ["Requests/s", "Writes/s", "In/s", "Out/s", "Watchers", "Lag", "Age"];
const heads = ["~Name", "Address", "Member", ...numbers.map((head) => `>${head}`)];

export function Clients({ query }: { query: Route["query"] }) {
  const isCluster = useSource().kind === "cluster";
  const sort = (Object.keys(orders) as (keyof typeof orders)[]).find((one) => one === query.sort) ?? "requests";
  const survey = useQuery<Survey>("clients", isCluster ? { sort } : null, 3000);
  return (
    <div class="page">
      <PageHead title="Clients" />
      {isCluster ? (
        <>
          <Tabs
            label="Sort by"
            current={sort}
            tabs={orders}
            link={(name) => href("clients", { sort: name !== "requests" && name })}
          />
          <Card title="Connections" query={survey}>
            <Loaded query={survey}>{(data) => <Connections {...data} />}</Loaded>
          </Card>
        </>
      ) : (
        <Empty title="Only a running cluster has clients" />
      )}
    </div>
  );
}

function Connections({ rows, answered, more, failures }: Survey) {
  if (answered === 0 && failures.every((one) => one.needsNetcd)) {
    return <Empty title="This page needs netcd">Go etcd and gRPC proxies cannot list their clients.</Empty>;
  }
  return (
    <>
      {failures.map(({ endpoint, text }) => (
        <Notice key={endpoint} tone="warn">
          {endpoint}: {text}
        </Notice>
      ))}
      {rows.length > 0 && <Table label="Clients" heads={heads} rows={rows.map(cells)} />}
      {rows.length === 0 && answered > 0 && <Empty title="No client is connected" />}
      {more > 0 && <Notice>The table leaves out {plural(more, "client")}.</Notice>}
    </>
  );
}

function cells(client: Client) {
  return [
    <>
      {client.name && <strong>{client.name} </strong>}
      <span class="muted">{client.agent || (client.name ? "" : "–")}</span>
    </>,
    <code>{client.address}</code>,
    client.member,
    rate(client.requests),
    rate(client.writes),
    bytes(client.received),
    bytes(client.sent),
    count(client.watchers),
    client.slowWatchers > 0 ? (
      <span class="badge warn" title={`${plural(client.slowWatchers, "watcher")} behind`}>
        {count(client.lag)}
      </span>
    ) : (
      count(client.lag)
    ),
    client.closed > 0 ? `${count(client.closed)} closed` : duration(client.age),
  ];
}
