import { here, type Route } from "../router.ts";

export type ChangeKind = "created" | "changed" | "deleted";

export function ChangeBadge({ change }: { change: ChangeKind }) {
  return <span class={`badge ${{ created: "good", changed: "info", deleted: "bad" }[change]}`}>{change}</span>;
}

/** Says that a view does not show the present, and leads back to it. */
export function MomentBadge({ query: { rev, backup } }: { query: Route["query"] }) {
  if (!rev && !backup) return null;
  return (
    <a class="badge warn" href={here({ rev: null, backup: null })}>
      {rev ? `Revision ${rev}` : "The end"}
      {backup && " of the backup"} · show the present
    </a>
  );
}
