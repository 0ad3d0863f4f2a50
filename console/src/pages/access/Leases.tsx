import { useQuery } from "../../api.ts";
import { count, duration } from "../../format.ts";
import { Card, Pager, Table } from "../../parts/Cards.tsx";
import { Command } from "../../parts/Command.tsx";
import { Facts, ReloadButton } from "../../parts/Controls.tsx";
import { Icon } from "../../parts/Icon.tsx";
import { Empty, Loaded, Notice } from "../../parts/Status.tsx";
import { here, href } from "../../router.ts";
import { keyName } from "../../text.ts";

interface Lease {
  id: string;
  granted: number;
  /** Null in a file, where no time passes. */
  remaining: number | null;
}

const left = ({ remaining }: Lease) => (remaining === null ? "–" : remaining === 0 ? "0 s" : duration(remaining));

export function Leases({ id, start }: { id?: string; start?: string }) {
  const list = useQuery<{ count: number; rows: Lease[]; next: string; readAt?: undefined }>("leases", { start });
  return (
    <div class={`split ${id ? "has-detail" : ""}`}>
      <Card
        title="Leases"
        query={list}
        class="list"
        tools={
          <>
            {list.data && <span class="badge">{count(list.data.count)}</span>}
            <ReloadButton reload={list.reload} />
          </>
        }
      >
        <Loaded query={list}>
          {({ rows, next }) => (
            <>
              {rows.length === 0 ? (
                <Empty title="There are no leases" />
              ) : (
                <Table
                  label="Leases"
                  heads={["ID", ">Granted", ">Expires in"]}
                  rows={rows.map((lease) => [
                    <a class="mono" href={here({ lease: lease.id })}>
                      {lease.id}
                    </a>,
                    duration(lease.granted),
                    left(lease),
                  ])}
                />
              )}
              <Pager name="start" current={start} next={next} />
            </>
          )}
        </Loaded>
      </Card>
      <section class="card detail" aria-label="Selection">
        {id ? <LeaseDetail id={id} /> : <Empty title="Select a lease">Its keys are deleted when it expires.</Empty>}
      </section>
    </div>
  );
}

function LeaseDetail({ id }: { id: string }) {
  const query = useQuery<Lease & { keys: string[]; hasMore: boolean }>("lease", { lease: id });
  return (
    <>
      <div class="bar">
        <a class="button quiet narrow-only" href={here({ lease: null })} aria-label="Back to the leases">
          <Icon name="back" />
        </a>
        <h2 class="path">{id}</h2>
        <ReloadButton reload={query.reload} label="Read the lease again" />
      </div>
      <Loaded query={query}>
        {(lease) => (
          <>
            <div class="body">
              <Facts
                facts={{
                  Granted: duration(lease.granted),
                  "Expires in": left(lease),
                  Keys: `${lease.hasMore ? "more than " : ""}${count(lease.keys.length)}`,
                }}
              />
            </div>
            <ul class="links scroll">
              {lease.keys.map((key) => (
                <li key={key}>
                  <a href={href("keys", { key })}>{keyName(key.slice(0, 1000))}</a>
                </li>
              ))}
            </ul>
            {lease.hasMore && <Notice>The command lists all keys.</Notice>}
          </>
        )}
      </Loaded>
      <Command text={query.data?.command} />
    </>
  );
}
