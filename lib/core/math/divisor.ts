/** Returns the greatest common divisor of two numbers that are not negative. A remainder up to `tolerance` counts as 0. */
export const greatestDivisor = (a: number, b: number, tolerance = 0): number =>
  b <= tolerance ? a : greatestDivisor(b, a % b, tolerance);
