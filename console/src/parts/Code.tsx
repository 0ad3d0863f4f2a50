import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { hex, visible } from "../text.ts";

// A browser takes seconds to lay out a megabyte of text, so a long value is shown in parts.
const partLength = 48_000;
const partLines = 1500;
const partBytes = 8192;

/** A value in a format. For hex, the content is base64. */
export function Code({ format, content }: { format: string; content: string }) {
  const parts = useMemo(
    () => (format === "hex" ? byteParts(atob(content)) : textParts(visible(content))),
    [format, content],
  );
  const [wanted, setPart] = useState(0);
  const part = Math.min(wanted, parts.length - 1);
  const text = parts[part] ?? "";
  return (
    <>
      {parts.length > 1 && (
        <div class="actions">
          <button disabled={part === 0} onClick={() => setPart(part - 1)}>
            Previous
          </button>
          <label class="inline">
            Part
            <select value={part} onChange={(event) => setPart(Number(event.currentTarget.value))}>
              {parts.map((_, index) => (
                <option key={index} value={index}>
                  {index + 1}
                </option>
              ))}
            </select>
            of {parts.length}
          </label>
          <button disabled={part === parts.length - 1} onClick={() => setPart(part + 1)}>
            Next
          </button>
        </div>
      )}
      {format === "hex" ? (
        <pre class="code hex" tabIndex={0}>
          {hexLines(text, part * partBytes)}
        </pre>
      ) : (
        <pre class="code">{format === "text" ? text : text.split(/(?<=\n)/).map(indented)}</pre>
      )}
    </>
  );
}

function textParts(text: string): string[] {
  const parts = [];
  for (let start = 0; start < text.length;) {
    const part = text.slice(start, start + partLength).replace(/(?<=.)[\ud800-\udbff]$/, "");
    const lines = part.split("\n");
    const isRest = start + part.length === text.length && lines.length <= partLines;
    const length =
      isRest || lines.length === 1 ? part.length : lines.slice(0, -1).slice(0, partLines).join("\n").length + 1;
    parts.push(text.slice(start, (start += length)));
  }
  return parts;
}

const byteParts = (bytes: string): string[] =>
  Array.from({ length: Math.ceil(bytes.length / partBytes) }, (_, at) =>
    bytes.slice(at * partBytes, (at + 1) * partBytes),
  );

function hexLines(bytes: string, offset: number): string {
  return (bytes.match(/[^]{1,16}/g) ?? [])
    .map((row, index) => {
      const digits = Array.from(row, (one) => hex(one.charCodeAt(0))).join(" ");
      return `${hex(offset + index * 16, 6)}  ${digits.padEnd(47)}  ${row.replace(/[^ -~]/g, "·")}`;
    })
    .join("\n");
}

/** A long line goes on below its own start, so the indentation stays readable. */
export const Line = ({ text, children = text }: { text: string; children?: ComponentChildren }) => (
  <span class="line" style={{ "--hang": `${Math.min(text.search(/[^ -]|$/) + 2, 24)}ch` }}>
    {children}
  </span>
);

const indented = (line: string) => <Line text={line}>{colored(line)}</Line>;

/** Colors the name and the value in a line of YAML or JSON. */
function colored(line: string): ComponentChildren {
  const [, indent, name, rest] = /^([ -]*)("[^"]{0,200}"|[\w./-]{1,200})(:(?:\s[^]*)?)$/.exec(line) ?? [];
  if (name === undefined || rest === undefined) return line;
  const isLiteral = /^: (-?[\d.]+|true|false|null),?\s*$/.test(rest);
  return (
    <>
      {indent}
      <span class="member">{name}</span>
      {isLiteral ? (
        <>
          :<span class="literal">{rest.slice(1)}</span>
        </>
      ) : (
        rest
      )}
    </>
  );
}
