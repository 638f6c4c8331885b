/** The words for units of time in users' files. */

/**
 * The number of each time unit in one second. Values are divided by these numbers, so that 35 ms becomes
 * exactly 0.035 s. Multiplying by 0.001 would add rounding error.
 */
export const PER_SECOND: Readonly<Record<string, number>> = {
  s: 1,
  sec: 1,
  secs: 1,
  second: 1,
  seconds: 1,
  sek: 1,
  sekunden: 1,
  secondes: 1,
  segundos: 1,
  ms: 1e3,
  msec: 1e3,
  msecs: 1e3,
  millis: 1e3,
  millisec: 1e3,
  millisecs: 1e3,
  millisecond: 1e3,
  milliseconds: 1e3,
  millisekunden: 1e3,
  millisecondes: 1e3,
  milisegundos: 1e3,
  us: 1e6,
  µs: 1e6,
  μs: 1e6,
  usec: 1e6,
  usecs: 1e6,
  micros: 1e6,
  microsec: 1e6,
  microsecs: 1e6,
  microsecond: 1e6,
  microseconds: 1e6,
  mikrosekunden: 1e6,
  microsecondes: 1e6,
  microsegundos: 1e6,
  ns: 1e9,
  nsec: 1e9,
  nsecs: 1e9,
  nanos: 1e9,
  nanosec: 1e9,
  nanosecs: 1e9,
  nanosecond: 1e9,
  nanoseconds: 1e9,
  nanosekunden: 1e9,
};

const LONG_UNITS: readonly (readonly [words: RegExp, seconds: number])[] = [
  [/^(?:min|mins|minutes?|minuten?)$/, 60],
  [/^(?:h|hrs?|hours?|stunden?)$/, 3600],
  [/^(?:d|days?|tage?)$/, 86_400],
  [/^(?:weeks?|wochen?)$/, 7 * 86_400],
];

/** Returns the length in seconds of a lowercase unit of time, such as `ms` or `hours`, or undefined for another word. */
export const secondsPer = (word: string): number | undefined =>
  Object.hasOwn(PER_SECOND, word)
    ? 1 / PER_SECOND[word]
    : LONG_UNITS.find(([words]) => words.test(word))?.[1];
