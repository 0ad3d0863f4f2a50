import { count } from "../format.ts";

const lineClasses: Partial<Record<string, string>> = { "+": "added", "-": "removed", "~": "changed" };

/** The lines that "etcdctl history" prints for a change. */
export function Difference({ lines, moreLines }: { lines: string[]; moreLines: number }) {
  if (lines.length === 0) return null;
  return (
    <pre class="code difference">
      {lines.map((line, index) => (
        <div key={index} class={lineClasses[line.charAt(0)]}>
          {line}
        </div>
      ))}
      {moreLines > 0 && <div class="muted">and {count(moreLines)} more lines</div>}
    </pre>
  );
}
