// Lines on a grid of 20 by 20.
const paths = {
  pulse: "M2 10h4l2.5-6 3 12 2.5-6h4",
  key: "M9.5 10.5 17 3m-2.5 2.5 2 2M3 13.5a3.5 3.5 0 1 0 7 0 3.5 3.5 0 1 0-7 0",
  cube: "M10 2l7 4v8l-7 4-7-4V6zM3 6l7 4 7-4M10 10v8",
  clock: "M3 10a7 7 0 1 0 2.2-5.1L3 7m0-4v4h4M10 6.5V10l2.5 2",
  live: "M9 10a1 1 0 1 0 2 0 1 1 0 1 0-2 0M6.5 6.5a5 5 0 0 0 0 7M13.5 6.5a5 5 0 0 1 0 7M4 4a8.5 8.5 0 0 0 0 12M16 4a8.5 8.5 0 0 1 0 12",
  tiles: "M3 3h14v14H3zM11 3v14M11 11h6M3 13h8",
  plug: "M7.5 2.5V6M12.5 2.5V6M5 6h10v3a5 5 0 0 1-10 0zM10 14v3.5",
  users:
    "M5 6.5a3 3 0 1 0 6 0 3 3 0 1 0-6 0M2.5 17a5.5 4.5 0 0 1 11 0M13.5 4a3 3 0 0 1 0 5M15.5 13a4.5 4.5 0 0 1 2.5 4",
  chevron: "M8 5l5 5-5 5",
  back: "M12 5l-5 5 5 5",
  folder: "M2.5 4.5h5l2 2h8v9h-15z",
  file: "M5 2.5h6.5l4 4v11H5zM11.5 2.5v4h4",
  search: "M3.5 9a5.5 5.5 0 1 0 11 0 5.5 5.5 0 1 0-11 0M13 13l4 4",
  copy: "M7 7h10v10H7zM13 7V3H3v10h4",
  download: "M10 3v10M6 9l4 4 4-4M3.5 16.5h13",
  check: "M4 10.5l4 4 8-9",
  alert: "M10 3l8 14H2zM10 8.5v3.5M10 14.5v.1",
  info: "M2.5 10a7.5 7.5 0 1 0 15 0 7.5 7.5 0 1 0-15 0M10 9.5V14M10 6.5v.1",
  lock: "M4.5 9h11v8h-11zM7 9V6a3 3 0 0 1 6 0v3",
  reload: "M17 10a7 7 0 1 1-2.2-5.1L17 7m0-4v4h-4",
  light:
    "M7 10a3 3 0 1 0 6 0 3 3 0 1 0-6 0M10 2v2M10 16v2M2 10h2M16 10h2M4.5 4.5l1 1M14.5 14.5l1 1M4.5 15.5l1-1M14.5 5.5l1-1",
  dark: "M17 11.5A7.2 7.2 0 1 1 8.5 3a5.8 5.8 0 0 0 8.5 8.5z",
};

export type IconName = keyof typeof paths;

export function Icon({ name }: { name: IconName }) {
  return (
    <svg class={`icon icon-${name}`} viewBox="0 0 20 20" aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  );
}
