import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { bytes } from "../../format.ts";
import { squarify } from "./layout.ts";

export interface Share {
  name: string;
  link?: string;
  bytes: number;
  oldBytes: number;
}

const sizeOf = (share: Share) => share.bytes + share.oldBytes;

/** A picture of the table beside it, which has the same links for keyboards and screen readers. */
export function Treemap({ shares }: { shares: Share[] }) {
  const frame = useRef<HTMLDivElement>(null);
  const [[width, height], setSize] = useState<[number, number]>([0, 0]);
  useLayoutEffect(() => {
    const element = frame.current;
    if (!element) return;
    const observer = new ResizeObserver(() => setSize([element.clientWidth, element.clientHeight]));
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  const shown = shares.filter((share) => sizeOf(share) > 0).sort((a, b) => sizeOf(b) - sizeOf(a));
  const boxes = width > 0 ? squarify(shown.map(sizeOf), { x: 0, y: 0, width, height }) : [];
  return (
    <div ref={frame} class="treemap" aria-hidden="true">
      {boxes.map((box, index) => {
        const share = shown[index];
        return (
          share &&
          box.width >= 2 &&
          box.height >= 2 && (
            <a
              key={index}
              href={share.link}
              tabIndex={-1}
              title={`${share.name}: ${bytes(share.bytes)} live, ${bytes(share.oldBytes)} old`}
              style={{ left: `${box.x}px`, top: `${box.y}px`, width: `${box.width}px`, height: `${box.height}px` }}
            >
              <span class="old" style={{ height: `${(share.oldBytes / sizeOf(share)) * 100}%` }} />
              {box.width > 56 && box.height > 26 && <strong class="clipped">{share.name}</strong>}
              {box.width > 56 && box.height > 46 && <span class="clipped">{bytes(sizeOf(share))}</span>}
            </a>
          )
        );
      })}
    </div>
  );
}
