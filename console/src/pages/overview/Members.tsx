import type { Query } from "../../api.ts";
import { bytes, count, percent } from "../../format.ts";
import { Card, Table } from "../../parts/Cards.tsx";
import { Empty, Loaded, sentence } from "../../parts/Status.tsx";
import type { Member, Pulse } from "../../pulse.ts";

const tones = {
  leader: "info",
  follower: "",
  learner: "",
  "no leader": "bad",
  "no answer": "bad",
  "not started": "warn",
};

export function Members({ query }: { query: Query<Pulse> }) {
  return (
    <Card title="Members" query={query}>
      <Loaded query={query}>
        {({ members, failure }) =>
          members.length === 0 ? (
            <Empty title="No member answers">{sentence(failure ?? "")}</Empty>
          ) : (
            <Table
              label="Members"
              heads={["Name", "Role", "Endpoint", "Version", ">Lag", ">Size", ">In use", ">Quota"]}
              rows={members.map(cells)}
            />
          )
        }
      </Loaded>
    </Card>
  );
}

function cells({ id, name, endpoint, role, failure, version, program, lag, size, inUse, quota, alarms }: Member) {
  return [
    <strong title={id}>{name || id}</strong>,
    <>
      <span class={`badge ${tones[role]}`} title={failure ?? undefined}>
        {role}
      </span>
      {alarms.map((alarm) => (
        <>
          {" "}
          <span class="badge bad">{alarm}</span>
        </>
      ))}
    </>,
    <code>{endpoint}</code>,
    <span title={program === null ? undefined : `${program}, reports ${version ?? ""}`}>
      {program?.split("+")[0] ?? version ?? "–"}
    </span>,
    lag === null ? "–" : count(lag),
    size === null ? "–" : bytes(size),
    inUse === null ? "–" : bytes(inUse),
    size !== null && quota > 0 ? `${percent(size / quota)} of ${bytes(quota)}` : "–",
  ];
}
