/** Formats plain text for terminals: aligned columns, wrapped paragraphs, and rounded numbers. */
import width from "fast-string-width";

/** Fills a text with spaces until it takes `size` columns of a terminal. */
export function padded(text: string, size: number, isRight = false): string {
  const space = " ".repeat(Math.max(0, size - width(text)));
  return isRight ? space + text : text + space;
}

/**
 * Formats rows as aligned columns, two spaces apart.
 *
 * @param right indices of the right-aligned columns
 */
export function columns(rows: readonly (readonly string[])[], right: readonly number[] = []): string[] {
  const widths: number[] = [];
  for (const row of rows) {
    row.forEach((cell, i) => {
      widths[i] = Math.max(widths[i] ?? 0, width(cell));
    });
  }
  return rows.map((row) =>
    row
      .map((cell, i) => padded(cell, widths[i], right.includes(i)))
      .join("  ")
      .trimEnd(),
  );
}

/**
 * Wraps text to `screenWidth` columns and indents every line. `label` is written in the space to the left of
 * the first line.
 */
export function paragraph(label: string, text: string, indent: number, screenWidth: number): string[] {
  const textWidth = Math.max(30, screenWidth - indent);
  const lines: string[] = [];
  for (const part of text.split("\n")) lines.push(...wrap(part, textWidth));
  return lines.map((line, i) => padded(i === 0 ? label : "", indent) + line);
}

function wrap(text: string, textWidth: number): string[] {
  const lines: string[] = [];
  let line = "";
  for (const word of text.split(/\s+/).filter((w) => w !== "")) {
    if (line !== "" && width(line) + 1 + width(word) > textWidth) {
      lines.push(line);
      line = word;
    } else {
      line = line === "" ? word : `${line} ${word}`;
    }
  }
  lines.push(line);
  return lines;
}

/** Rounds to `digits` significant digits. Uses exponent notation below 1e-4 and from 1e6 up. */
export function significant(value: number, digits: number): string {
  if (value === 0 || !Number.isFinite(value)) return String(value);
  const text = Number(value.toPrecision(digits));
  const size = Math.abs(text);
  return size >= 1e6 || size < 1e-4 ? text.toExponential() : String(text);
}
