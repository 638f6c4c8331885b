/** The notes on how systems were built, which printed tables and captions share. */
import { originOf } from "../core/spec/origin.ts";
import { type Note, notesOn } from "../core/warning.ts";
import { protocolTitle } from "../measure/metrics/protocol-title.ts";
import type { StudyRow } from "./row.ts";

/** Returns the notes on the network, and those on the protocols, which can change a ranking. */
export function originNotes(rows: readonly StudyRow[]): Note[] {
  const distinct = (textsOf: (row: StudyRow) => readonly string[]): string[] => [
    ...new Set(rows.flatMap(textsOf).map((text) => text.replace(/\.$/, ""))),
  ];
  const ofProtocol = (kind: "notes" | "implementation"): string[] =>
    distinct(({ system }) => {
      const name = new RegExp(`(?<=^| )${system.protocol}(?= )`);
      return (originOf(system, "protocol")[kind] ?? []).map((text) => text.replace(name, protocolTitle));
    });
  return [
    ...notesOn(
      "network",
      distinct(({ system }) => originOf(system, "network").notes ?? []),
    ),
    ...notesOn("own-settings", ofProtocol("notes")),
    ...notesOn("implementation", ofProtocol("implementation")),
  ];
}
