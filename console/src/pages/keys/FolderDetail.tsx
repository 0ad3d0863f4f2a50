import { Empty } from "../../parts/Status.tsx";

export function FolderDetail({ prefix }: { prefix: string }) {
  return <Empty title="Select a key">{prefix ? "Its value and history appear here." : "Open a folder, or search."}</Empty>;
}
