const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const rough = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });
const short = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });

export const count = (value: number): string => whole.format(value);

export const rate = (value: number): string => short.format(value);

export const plural = (value: number, noun: string): string => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;

/** In the decimal units that the commands use. */
export function bytes(value: number): string {
  const units = ["B", "kB", "MB", "GB", "TB"];
  let unit = 0;
  for (; Math.abs(value) >= 999.5 && unit < units.length - 1; unit++) value /= 1000;
  return `${rough.format(value)} ${units[unit] ?? ""}`;
}

export function duration(seconds: number): string {
  if (seconds < 1) return seconds === 0 ? "0" : `${rough.format(seconds * 1000)} ms`;
  if (seconds < 120) return `${count(seconds)} s`;
  if (seconds < 2 * 3600) return `${count(seconds / 60)} min`;
  return seconds < 2 * 86400 ? `${count(seconds / 3600)} h` : `${count(seconds / 86400)} days`;
}

export const percent = (share: number): string => (share > 0 && share < 0.01 ? "<1 %" : `${count(share * 100)} %`);

/** In the browser's time zone, as 2026-12-30 14:05:00. */
export const dateTime = (milliseconds: number): string => new Date(milliseconds).toLocaleString("sv");

export const clock = (milliseconds: number): string => dateTime(milliseconds).slice(11);
