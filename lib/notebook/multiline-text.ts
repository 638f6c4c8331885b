/** Converts between the two forms of text in a notebook: one string, and a list of lines. */
import type { MultilineText, Output } from "./notebook-file.ts";

/** Joins a `MultilineText` into one string. */
export function joined(text: MultilineText): string {
  return typeof text === "string" ? text : text.join("");
}

/** Splits text into lines that keep their line breaks. Jupyter stores text this way for readable diffs. */
export function asLines(text: string): string[] {
  return text === "" ? [] : text.split(/(?<=\n)/);
}

const isText = (value: unknown): value is MultilineText =>
  [value].flat().every((line) => typeof line === "string");

/** Returns an output whose values are lists of lines if `isSplit` accepts their type, and otherwise strings. */
export function withLines(output: Output, isSplit: (mime: string) => boolean): object {
  if (output.output_type === "stream") return { ...output, text: asLines(joined(output.text)) };
  if (output.output_type === "error") return output;
  const data = Object.entries(output.data).map(([mime, value]) => {
    if (mime === "application/json" || mime.endsWith("+json") || !isText(value)) return [mime, value];
    return [mime, isSplit(mime) ? asLines(joined(value)) : joined(value)];
  });
  return { ...output, data: { ...output.data, ...Object.fromEntries(data) } };
}
