export type ChangeKind = "created" | "changed" | "deleted";

export function ChangeBadge({ change }: { change: ChangeKind }) {
  return <span class={`badge ${{ created: "good", changed: "info", deleted: "bad" }[change]}`}>{change}</span>;
}
