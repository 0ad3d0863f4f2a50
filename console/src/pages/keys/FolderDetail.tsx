import { Shortcuts, type Shortcut } from "../../parts/Shortcuts.tsx";
import { Empty } from "../../parts/Status.tsx";
import { href } from "../../router.ts";
import { keyName } from "../../text.ts";

export function FolderDetail({ prefix }: { prefix: string }) {
  if (!prefix) return <Empty title="Select a key">Its value and its history appear here.</Empty>;
  const links: Shortcut[] = [
    ["tiles", "See what takes its space", href("space", { prefix })],
    ["live", "Follow its changes", href("live", { prefix })],
    ["clock", "Compare it with an earlier revision", href("time", { prefix })],
    ["reload", "Bring back its deleted keys", href("time", { view: "restore", prefix })],
    ["search", "Show and search only this folder", href("keys", { root: prefix })],
  ];
  return (
    <>
      <div class="bar">
        <h2 class="path">{keyName(prefix.slice(0, 1000))}</h2>
      </div>
      <Shortcuts links={links} />
    </>
  );
}
