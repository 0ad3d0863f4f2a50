// The state of a running cluster's members, and the points of the charts.
import { useQuery, type Query } from "./api.ts";
import { useSource } from "./source.ts";

export interface Member {
  id: string;
  name: string;
  endpoint: string;
  role: "leader" | "follower" | "learner" | "no leader" | "no answer" | "not started";
  failure: string | null;
  version: string | null;
  /** With its own version, such as "netcd 0.2.0". Only the member's metrics show it. */
  program: string | null;
  lag: number | null;
  revision: number | null;
  size: number | null;
  inUse: number | null;
  /** Not positive if there is none, or it is unknown. */
  quota: number;
  alarms: string[];
}

export type Point = { time: number } & Record<
  "writes" | "reads" | "sync" | "commit" | "size" | "inUse" | "revision",
  number | null
>;

export interface Pulse {
  members: Member[];
  /** Why nobody answers. */
  failure: string | null;
  keys: number | null;
  points: Point[];
  readAt?: undefined;
}

export const usePulse = (): Query<Pulse> => useQuery<Pulse>("pulse", useSource().kind === "cluster" ? {} : null, 2000);

/** The member that is nearest to its quota, or else the largest. */
export function fullest(members: Member[]): (Member & { size: number }) | undefined {
  const share = (one: Member) => (one.size ?? 0) / (one.quota > 0 ? one.quota : Number.MAX_SAFE_INTEGER);
  return members
    .filter((one): one is Member & { size: number } => one.size !== null)
    .sort((a, b) => share(b) - share(a))[0];
}
