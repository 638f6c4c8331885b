/** Turns a journal's line of any format into the present one. */
import { deserialize } from "node:v8";

/**
 * Returns the fields of a run's line: its key, its checksum, and its data. Format 1 has no checksum, so a line gets one
 * if its data can be read, and is otherwise returned without any fields.
 */
export function upgradeJournalLine(
  line: string,
  format: number,
  checksum: (key: string, data: string) => string,
): readonly string[] {
  const fields = line.split(" ");
  if (format > 1) return fields;
  const [key, data] = fields;
  try {
    const isWhole = fields.length === 2 && typeof deserialize(Buffer.from(data, "base64")).is === "string";
    return isWhole ? [key, checksum(key, data), data] : [];
  } catch {
    return [];
  }
}
