import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { clock } from "../format.ts";

interface Props {
  title: string;
  /** In milliseconds, ascending. */
  times: number[];
  /** Two lines by name. A line breaks at null, and passes over undefined. */
  lines: Record<string, (number | null | undefined)[]>;
  format: (value: number) => string;
}

const height = 130;

export function Chart({ title, times, lines, format }: Props) {
  const frame = useRef<HTMLElement>(null);
  const plot = useRef<uPlot | null>(null);
  const [pointed, setPointed] = useState<number | null>(null);
  useLayoutEffect(() => {
    const area = frame.current?.querySelector<HTMLElement>(".plot");
    if (!frame.current || !area) return;
    const chart = new uPlot(options(frame.current, area.clientWidth, format, setPointed), [[], [], []], area);
    const observer = new ResizeObserver(() => chart.setSize({ width: area.clientWidth, height }));
    observer.observe(area);
    plot.current = chart;
    return () => {
      observer.disconnect();
      chart.destroy();
    };
  }, [format]);
  useEffect(() => plot.current?.setData([times, ...Object.values(lines)]), [times, lines]);
  return (
    <figure ref={frame} class="card chart">
      <figcaption>
        <h2>{title}</h2>
        {Object.entries(lines).map(([name, values], index) => {
          const value = values[pointed ?? values.length - 1] ?? null;
          return (
            <span key={name} class="legend">
              <i class={`swatch line-${index}`} />
              {name} <b>{value === null ? "–" : format(value)}</b>
            </span>
          );
        })}
      </figcaption>
      <div class="plot" aria-hidden="true" />
    </figure>
  );
}

function options(
  frame: HTMLElement,
  width: number,
  format: Props["format"],
  point: (index: number | null) => void,
): uPlot.Options {
  // A canvas cannot use the theme's variables, so each drawing takes the colors from elements.
  const color =
    (selector: string, property: "color" | "borderTopColor" = "color") =>
    () =>
      getComputedStyle(frame.querySelector(selector) ?? frame)[property];
  const axis = { stroke: color(".legend"), font: `11px ${getComputedStyle(frame).fontFamily}`, ticks: { show: false } };
  const line = (index: number) => ({ stroke: color(`.line-${index}`), width: 1.75, points: { size: 4, space: 24 } });
  return {
    width,
    height,
    ms: 1,
    padding: [8, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, points: { show: false } },
    scales: {
      x: { range: (_, first, last) => [Math.min(first, last - 60_000), last] },
      y: { range: (_, _lowest, highest) => [0, highest > 0 ? highest * 1.15 : 1] },
    },
    axes: [
      { ...axis, size: 24, space: 80, grid: { show: false }, values: (_, times) => times.map(clock) },
      {
        ...axis,
        size: 56,
        space: 32,
        grid: { stroke: color(".plot", "borderTopColor"), width: 1 },
        values: (_, values) => values.map(format),
      },
    ],
    series: [{}, line(0), line(1)],
    hooks: { setCursor: [(chart) => point(chart.cursor.idx ?? null)] },
  };
}
