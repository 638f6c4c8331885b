/**
 * Converts between Jupyter's offsets, which count Unicode code points, and JavaScript's, which count UTF-16
 * code units. An emoji is one code point but two code units.
 */

/** Converts an offset in code points to UTF-16 code units. */
export const unitsBefore = (text: string, characters: number): number =>
  [...text].slice(0, characters).join("").length;

/** Converts an offset in UTF-16 code units to code points. */
export const charactersBefore = (text: string, units: number): number => [...text.slice(0, units)].length;
