/** Rounds a number up to the given significant digits. */
export function ceiling(value: number, significant: number): number {
  if (value === 0 || !Number.isFinite(value)) return value;
  const step = 10 ** (Math.floor(Math.log10(Math.abs(value))) + 1 - significant);
  return Math.ceil(value / step - 1e-9) * step;
}
