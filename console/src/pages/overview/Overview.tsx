import { useEffect, useRef } from "preact/hooks";
import { useQuery } from "../../api.ts";
import { bytes, count, duration, percent, rate } from "../../format.ts";
import { Meter, Tile } from "../../parts/Cards.tsx";
import { Chart } from "../../parts/Chart.tsx";
import { PageHead } from "../../parts/Controls.tsx";
import { Loaded, Problem } from "../../parts/Status.tsx";
import { fullest, usePulse, type Point, type Pulse } from "../../pulse.ts";
import { useSource } from "../../source.ts";
import { FileOverview } from "./FileOverview.tsx";
import { Members } from "./Members.tsx";
import { Verdict, type Diagnosis } from "./Verdict.tsx";

export function Overview() {
  const { kind } = useSource();
  return (
    <div class="page">
      <PageHead title="Overview" />
      {kind === "cluster" ? <ClusterOverview /> : <FileOverview />}
    </div>
  );
}

function ClusterOverview() {
  const pulse = usePulse();
  const doctor = useQuery<Diagnosis>("doctor", {}, 60_000);
  // Members report their status without a login, so only a read shows that the credentials have expired.
  const access = useQuery("state", {}, 10_000);

  // The verdict must not stay green beside a member that has just died. Nor may one that the server has kept.
  const roles = pulse.data?.members.map((one) => [one.id, one.role, one.alarms]).join();
  const isAmiss =
    pulse.data?.failure != null ||
    pulse.data?.members.some((one) => one.size === null || one.role === "no leader" || one.alarms.length > 0);
  const isDoubtful = isAmiss && doctor.data?.status === "healthy";
  const judged = useRef({ roles, isChecked: false });
  const { reload } = doctor;
  useEffect(() => {
    if (roles === undefined) return;
    const { roles: before = roles, isChecked } = judged.current;
    const isDue = before !== roles || (isDoubtful === true && !isChecked);
    judged.current = { roles, isChecked: isChecked || isDue };
    if (isDue) reload();
  }, [roles, isDoubtful, reload]);

  return (
    <Loaded query={pulse.error ? pulse : { ...pulse, data: pulse.data ?? { ...nothing, command: null } }}>
      {(data) => (
        <>
          {access.error?.kind === "credentials" && <Problem error={access.error} retry={access.reload} />}
          <Verdict query={isDoubtful && doctor.isLoading ? { ...doctor, data: undefined } : doctor} />
          <Tiles pulse={data} />
          <Members query={pulse} />
          <Charts points={data.points} />
        </>
      )}
    </Loaded>
  );
}

const nothing: Pulse = { members: [], failure: null, keys: null, points: [] };

function Tiles({ pulse: { members, keys, points } }: { pulse: Pulse }) {
  const member = fullest(members);
  const leader = members.find((one) => one.role === "leader");
  const writes = points.at(-1)?.writes ?? null;
  return (
    <div class="tiles">
      <Tile
        name="Members"
        value={
          members.length > 0 ? `${members.filter((one) => one.size !== null).length} of ${members.length} answer` : "–"
        }
      >
        {leader ? `${leader.name || leader.id} leads` : members.length > 0 && "no leader answers"}
      </Tile>
      <Tile name="Keys" value={keys === null ? "–" : count(keys)}>
        {member?.revision != null && `revision ${member.revision}`}
      </Tile>
      <Tile name="Database" value={member ? bytes(member.size) : "–"}>
        {member && member.quota > 0 && (
          <>
            <Meter share={member.size / member.quota} /> {percent(member.size / member.quota)} of the quota
          </>
        )}
      </Tile>
      <Tile name="Writes" value={writes === null ? "–" : rate(writes)}>
        a second
      </Tile>
    </div>
  );
}

function Charts({ points }: { points: Point[] }) {
  // While no page was open, nothing was measured. An empty point makes the lines break there.
  const all = points.flatMap((point, index): Partial<Point>[] =>
    point.time - (points[index - 1]?.time ?? point.time) > 15_000 ? [{ time: point.time - 1 }, point] : [point],
  );
  const times = all.map((point) => point.time ?? 0);
  const of = (name: keyof Point) => all.map((point) => point[name] ?? null);
  // Two seconds without a commit have no latency, but they were measured.
  const latency = (name: keyof Point) => all.map((point) => point[name] ?? (point.writes == null ? null : undefined));
  return (
    <div class="charts">
      <Chart
        title="Requests a second"
        times={times}
        lines={{ Writes: of("writes"), Reads: of("reads") }}
        format={rate}
      />
      <Chart
        title="Mean latency of the disk"
        times={times}
        lines={{ "Log sync": latency("sync"), Commit: latency("commit") }}
        format={duration}
      />
      <Chart title="Database" times={times} lines={{ "In use": of("inUse"), File: of("size") }} format={bytes} />
    </div>
  );
}
