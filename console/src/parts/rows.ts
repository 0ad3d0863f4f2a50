// Virtual lists: only the rows in view, and a few around them, are in the document.
import type { RefObject } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

const spareRows = 12;

export interface VisibleRows {
  scroller: RefObject<HTMLDivElement | null>;
  first: number;
  end: number;
  /** The height of each row, in pixels. */
  height: number;
  /** Scrolls to a row that is out of view, and up to `margin` rows beyond it. */
  show: (index: number, margin?: number) => void;
}

export function useVisibleRows(count: number): VisibleRows {
  const height = matchMedia("(pointer: coarse)").matches ? 40 : 30;
  const scroller = useRef<HTMLDivElement>(null);
  const [top, setTop] = useState(0);
  const [fitting, setFitting] = useState(30);
  useLayoutEffect(() => {
    const element = scroller.current;
    if (!element) return;
    const measure = () => {
      setTop(Math.floor(element.scrollTop / height));
      setFitting(Math.ceil(element.clientHeight / height));
    };
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    element.addEventListener("scroll", measure, { passive: true });
    return () => {
      observer.disconnect();
      element.removeEventListener("scroll", measure);
    };
  }, [height]);
  const show = (index: number, margin = 0) => {
    const element = scroller.current;
    if (!element) return;
    const [start, end] = [index * height, (index + 1) * height];
    if (start >= element.scrollTop && end <= element.scrollTop + element.clientHeight) return;
    const room = Math.max(0, Math.min(margin * height, (element.clientHeight - height) / 2));
    element.scrollTop = Math.min(Math.max(element.scrollTop, end + room - element.clientHeight), start - room);
    setTop(Math.floor(element.scrollTop / height));
  };
  const end = Math.min(count, top + fitting + spareRows);
  return { scroller, first: Math.max(0, Math.min(top, end - fitting) - spareRows), end, height, show };
}
