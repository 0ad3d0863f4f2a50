import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { bytes, count } from "../../format.ts";
import { Icon } from "../../parts/Icon.tsx";
import { useVisibleRows } from "../../parts/rows.ts";
import { sentence } from "../../parts/Status.tsx";
import { keyName } from "../../text.ts";
import { rowId, type Folders, type Row } from "./folders.ts";

interface Props {
  rows: Row[];
  folders: Folders;
  /** The ID of the row that the URL names. */
  selected: string;
  select: (path: string, isFolder: boolean) => void;
}

const nameLengthMax = 300;

export function Tree({ rows, folders, selected, select }: Props) {
  const { scroller, first, end, height, show } = useVisibleRows(rows.length);
  const [activeId, setActiveId] = useState(selected);
  const active = Math.max(
    0,
    rows.findIndex((row) => row.id === activeId),
  );
  const shown = rows.slice(first, end);

  const scrolledTo = useRef("");
  useLayoutEffect(() => {
    const index = scrolledTo.current === selected ? -1 : rows.findIndex((row) => row.id === selected);
    if (index < 0) return;
    scrolledTo.current = selected;
    setActiveId(selected);
    show(index, 6);
  }, [selected, rows, show]);
  useEffect(() => {
    for (const row of shown) if (row.kind === "loading" && row.next) folders.load(row.folder, row.next);
  });

  function activate(row: Row) {
    setActiveId(row.id);
    if (row.kind === "entry") {
      const [path, keys] = row.entry;
      if (row.isOpen) folders.close(path);
      else select(path, keys !== null);
    } else if (row.kind !== "loading") {
      folders.open(row.folder, row.kind === "error" ? "" : row.next);
      show(
        Math.max(
          0,
          rows.findIndex((one) => one.id === rowId(row.folder, true)),
        ),
      );
    }
  }

  function onKeyDown(event: KeyboardEvent) {
    const row = rows[active];
    if (!row || event.altKey || event.ctrlKey || event.metaKey) return;
    const isFolder = row.kind === "entry" && row.entry[1] !== null;
    const isOpen = row.kind === "entry" && row.isOpen;
    const move = (index: number) => {
      const next = Math.min(Math.max(index, 0), rows.length - 1);
      setActiveId(rows[next]?.id ?? "");
      show(next);
    };
    const parent = () => rows.findIndex((one) => one.id === rowId(row.folder, true));
    const actions: Partial<Record<string, () => void>> = {
      ArrowDown: () => move(active + 1),
      ArrowUp: () => move(active - 1),
      PageDown: () => move(active + 15),
      PageUp: () => move(active - 15),
      Home: () => move(0),
      End: () => move(rows.length),
      ArrowRight: () => (isFolder && !isOpen ? activate(row) : move(active + Number(isOpen))),
      ArrowLeft: () => (isOpen ? activate(row) : move(row.level > 1 ? parent() : active)),
      Enter: () => activate(row),
      " ": () => activate(row),
    };
    if (actions[event.key]) event.preventDefault();
    actions[event.key]?.();
  }

  return (
    <div
      ref={scroller}
      class="tree"
      role="tree"
      aria-label="Keys"
      tabIndex={0}
      aria-activedescendant={active >= first && active < end ? `row-${active}` : undefined}
      onKeyDown={onKeyDown}
    >
      <div role="none" style={{ height: `${rows.length * height}px`, paddingTop: `${first * height}px` }}>
        {shown.map((row, index) => (
          <div
            key={row.id}
            id={`row-${first + index}`}
            role="treeitem"
            class={`${row.kind}-row ${first + index === active ? "active" : ""}`}
            style={{ height: `${height}px`, paddingLeft: `${Math.min(row.level - 1, 10) * 14 + 6}px` }}
            aria-level={row.level}
            aria-selected={row.id === selected}
            aria-expanded={row.kind === "entry" && row.entry[1] !== null ? row.isOpen : undefined}
            onClick={() => activate(row)}
          >
            <RowContent row={row} />
          </div>
        ))}
      </div>
    </div>
  );
}

function RowContent({ row }: { row: Row }) {
  if (row.kind === "error") return <span class="name">{sentence(row.error.message)} Select this to try again.</span>;
  if (row.kind !== "entry") {
    const texts = { earlier: "Show the keys from the start", later: "Show the next keys", loading: "Reading…" };
    return <span class="name">{texts[row.kind]}</span>;
  }
  const [path, keys, size] = row.entry;
  const name = keyName(path.slice(row.folder.length, row.folder.length + nameLengthMax)) || "(the prefix itself)";
  return (
    <>
      <span class="twist">{keys !== null && <Icon name="chevron" />}</span>
      <Icon name={keys === null ? "file" : "folder"} />
      <span class="name" title={name}>
        {name}
      </span>
      <span class="number">{keys !== null && count(keys)}</span>
      <span class="number size">{size !== null && bytes(size)}</span>
    </>
  );
}
