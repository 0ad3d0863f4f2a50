import { bytes, duration, percent } from "../../format.ts";
import { Meter, Tile } from "../../parts/Cards.tsx";
import { fullest, usePulse, type Point } from "../../pulse.ts";

/** Pages of the database fill in steps, so a shorter time says nothing. */
const secondsMin = 6;

/** The growth of the bytes in use since the last compaction that freed some; null until it is known. */
function growth(points: Point[]): { perSecond: number; seconds: number } | null {
  const known = points.filter((point): point is Point & { inUse: number } => point.inUse !== null);
  const start = known.findLastIndex((point, index) => point.inUse < (known[index - 1]?.inUse ?? 0) * 0.95);
  const [first, last] = [known[Math.max(start, 0)], known.at(-1)];
  const seconds = first && last ? (last.time - first.time) / 1000 : 0;
  if (!first || !last || seconds < secondsMin) return null;
  return { perSecond: first.revision === last.revision ? 0 : (last.inUse - first.inUse) / seconds, seconds };
}

/** How full a cluster is, and when it will be. */
export function Quota() {
  const { data } = usePulse();
  const member = fullest(data?.members ?? []);
  const trend = growth(data?.points ?? []);
  const hasQuota = member !== undefined && member.quota > 0;
  // Free pages are used up before the file grows.
  const forecast = data?.members.some((one) => one.alarms.includes("NOSPACE"))
    ? ["Now", "NOSPACE is raised: run etcdctl reclaim"]
    : data && !hasQuota
      ? ["–", member ? "no quota is known" : "no member answers"]
      : !trend || !member
        ? ["Measuring…", "this takes a few seconds"]
        : trend.perSecond <= 0
          ? ["Not in sight", `no growth in the last ${duration(trend.seconds)}`]
          : [
              `In ${duration(Math.max(1, (member.quota - (member.inUse ?? 0)) / trend.perSecond))}`,
              `at ${bytes(trend.perSecond)}/s as in the last ${duration(trend.seconds)}, unless it is compacted`,
            ];
  return (
    <>
      <Tile name="Database" value={member ? bytes(member.size) : "–"}>
        {hasQuota && (
          <>
            <Meter share={member.size / member.quota} /> {percent(member.size / member.quota)} of {bytes(member.quota)}
          </>
        )}
      </Tile>
      <Tile name="Quota reached" value={forecast[0]}>
        {forecast[1]}
      </Tile>
    </>
  );
}
