/** Finds the unit of Unix times. */

export interface UnixUnit {
  readonly name: string;
  readonly seconds: number;
}

/** The units of a Unix time, by its number of digits. */
const UNITS: Readonly<Record<number, UnixUnit>> = {
  10: { name: "s", seconds: 1 },
  13: { name: "ms", seconds: 1e-3 },
  16: { name: "us", seconds: 1e-6 },
  19: { name: "ns", seconds: 1e-9 },
};

/** Returns the only unit in which a Unix time falls between the years 2001 and 2286, if there is one. */
export const unixUnitOf = (time: number): UnixUnit | undefined => UNITS[Math.floor(Math.log10(time)) + 1];
