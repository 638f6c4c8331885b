/** Parses durations as tools print them, such as `12.3ms`, `450us`, `0.0042 secs`, and `1m2.5s`. */
import { unitIn } from "./column-names.ts";

/** Regular expression source that matches a duration. It has no capture groups. */
export const DURATION = "(?:\\d+h)?(?:[\\d.]+m(?![a-zµμ]))?(?:[\\d.]+ ?(?:ns|us|µs|μs|ms|secs?|s)\\b)?";

const PARTS = /([\d.]+) ?(\p{L}+)/gu;

/** Parses a duration such as `1m2.5s` to seconds. Returns undefined if it is not a valid duration. */
export function secondsIn(text: string): number | undefined {
  const parts = [...text.matchAll(PARTS)].map(([, number, unit]) => {
    const value = Number(number);
    if (unit === "h") return value * 3600;
    if (unit === "m") return value * 60;
    return value / (unitIn([unit]) ?? Number.NaN);
  });
  const seconds = parts.reduce((sum, part) => sum + part, 0);
  return parts.length > 0 && Number.isFinite(seconds) ? seconds : undefined;
}
