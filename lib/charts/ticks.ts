/** Chooses tick positions and formats tick labels. */

/** Returns the minimum and maximum of a non-empty list. */
export function extent(values: readonly number[]): [number, number] {
  let low = Number.POSITIVE_INFINITY;
  let high = Number.NEGATIVE_INFINITY;
  for (const v of values) {
    if (v < low) low = v;
    if (v > high) high = v;
  }
  return [low, high];
}

/** The significant digits that every double holds. */
const MAX_DIGITS = 15;

/**
 * Returns ticks that divide a range into at most `most` steps of 1, 2, or 5 times a power of ten, as Plotly
 * does.
 */
export function linearTicks([low, high]: readonly [number, number], most = 8): number[] {
  // A smaller step would be lost in the rounding of the ticks.
  const raw = Math.max((high - low) / most, 1e-14 * Math.max(Math.abs(low), Math.abs(high)));
  const power = 10 ** Math.floor(Math.log10(raw));
  const step = power * ([1, 2, 5].find((m) => m * power >= raw) ?? 10);
  const ticks: number[] = [];
  for (let i = Math.ceil(low / step - 1e-9); i * step <= high + step * 1e-9; i++)
    ticks.push(Number((i * step).toPrecision(MAX_DIGITS)));
  return ticks;
}

/** Minimum number of tick labels that makes an axis readable. */
const MIN_TICKS = 4;

/**
 * Returns the tick count to request from `linearTicks` or Plotly so that enough ticks appear. Steps are
 * rounded up, so a request for five ticks may yield only two.
 *
 * @param usual the preferred count
 * @param maxLabels the number of labels that fit without overlap
 */
export function requestedTickCount(
  range: readonly [number, number],
  usual: number,
  maxLabels: number,
): number {
  const ticksAt = (count: number): number => linearTicks(range, count).length;
  let best = usual;
  for (let count = usual + 1; count <= 3 * MIN_TICKS && ticksAt(best) < MIN_TICKS; count++) {
    // A single tick gives no scale, so a second one is worth crowding.
    if (ticksAt(count) > Math.max(maxLabels, usual) && ticksAt(best) > 1) break;
    if (ticksAt(count) > ticksAt(best)) best = count;
  }
  return best;
}

/** Sets of mantissas that a log axis may label in each decade, from sparsest to densest. */
const LOG_MANTISSAS = [[1], [1, 3], [1, 2, 5], [1, 1.5, 2, 3, 4, 5, 7]] as const;

/**
 * Returns the labeled ticks of a log axis: powers of ten for a wide range, plus intermediate values for a
 * narrow one.
 */
export function logTicks(range: readonly [number, number]): number[] {
  const decades = Math.log10(range[1] / range[0]);
  if (decades < 0.35) return linearTicks(range, requestedTickCount(range, 5, 8)).filter((v) => v > 0);
  const every = Math.max(1, Math.ceil(decades / 9));
  const fewest = decades > 2.3 ? 0 : decades > 1 ? 2 : 3;
  const choices = LOG_MANTISSAS.slice(fewest).map((digits) => logPositions(range, digits, every));
  return choices.find((positions) => positions.length >= MIN_TICKS) ?? choices[choices.length - 1];
}

function logPositions(
  [low, high]: readonly [number, number],
  digits: readonly number[],
  every: number,
): number[] {
  const positions: number[] = [];
  for (let power = Math.floor(Math.log10(low)); power <= Math.ceil(Math.log10(high)); power++) {
    if (power % every !== 0) continue;
    for (const digit of digits) {
      const at = Number(`${digit}e${power}`);
      if (at >= low * (1 - 1e-9) && at <= high * (1 + 1e-9)) positions.push(at);
    }
  }
  return positions;
}

const PREFIXES: readonly (readonly [string, number])[] = [
  ["T", 1e12],
  ["G", 1e9],
  ["M", 1e6],
  ["k", 1e3],
];

const SUPERSCRIPT = "⁰¹²³⁴⁵⁶⁷⁸⁹";

/** The significant digits of a label, unless the ticks need more. */
const USUAL_DIGITS = 6;

/** Returns the fewest significant digits, from `least`, that write each value to a tenth of the gap to its neighbors. */
export function digitsToTellApart(values: readonly number[], least: number): number {
  const sorted = [...new Set(values)].filter(Number.isFinite).sort((a, b) => a - b);
  const isClose = (digits: number): boolean =>
    sorted.every((at, i) =>
      [sorted[i - 1], sorted[i + 1]].every(
        (next) =>
          next === undefined || Math.abs(Number(at.toPrecision(digits)) - at) <= Math.abs(next - at) / 10,
      ),
    );
  let digits = least;
  while (digits < MAX_DIGITS && !isClose(digits)) digits++;
  return digits;
}

/** Whether ticks are so close together that their labels are longer than usual. */
export const areNarrow = (ticks: readonly number[]): boolean =>
  digitsToTellApart(ticks, USUAL_DIGITS) > USUAL_DIGITS;

/**
 * Formats a tick label. If any tick reaches 100,000, the whole axis uses SI prefixes: 1k, 10k, 100k. If any tick
 * needs a power of ten, all get one, except 1. Labels have as many digits as it takes to tell them apart.
 */
export function tickText(value: number, all: readonly number[] = [value]): string {
  const size = Math.abs(value);
  const largest = all.length === 0 ? 0 : Math.max(...extent(all).map(Math.abs));
  const sign = value < 0 ? "−" : "";
  if (size === 0) return "0";
  const isExtreme = (one: number): boolean => one !== 0 && (Math.abs(one) < 1e-4 || Math.abs(one) >= 1e13);
  if (size !== 1 && [value, ...all].some(isExtreme)) {
    const [digits, power] = size
      .toExponential(digitsToTellApart(all, 3) - 1)
      .split("e")
      .map(Number);
    const raised = [...String(power)].map((c) => (c === "-" ? "⁻" : SUPERSCRIPT[Number(c)])).join("");
    return `${sign}${digits === 1 ? "" : `${digits}×`}10${raised}`;
  }
  const digits = digitsToTellApart(all, USUAL_DIGITS);
  if (largest >= 1e5 && size >= 1000 && digits === USUAL_DIGITS) {
    const [letter, unit] = PREFIXES.find(([, least]) => size >= least) ?? PREFIXES[PREFIXES.length - 1];
    return `${sign}${Number((size / unit).toPrecision(digits))}${letter}`;
  }
  const [whole, fraction] = String(Number(size.toPrecision(digits))).split(".");
  const grouped = whole.replace(/\B(?=(\d{3})+$)/g, ",");
  return `${sign}${grouped}${fraction === undefined ? "" : `.${fraction}`}`;
}
