/**
 * Reads the kind of evidence and the caveats from the header of a table in `data/published`:
 *
 *     # evidence: measured
 *     # evidence: computed for "least time"
 *     # excluded: 10 rows with a measured latency of 3300 ms or more
 *
 * The first line gives the kind of evidence for the whole table. A line with `for` overrides that kind for
 * some cases. A case is selected if its `case` and `measure` fields, joined by a comma, contain the quoted
 * text.
 */
import { DataError, unknownName } from "../../core/errors.ts";
import type { PublishedTable } from "../../input/published-table.ts";
import type { ReproducedCase } from "./case.ts";

/** The origins that a reference number can have. */
export const EVIDENCE_KINDS = {
  measured: "a published measurement of a real system",
  "self-measured": "Protolab's own measurement of a real system",
  theory: "a source's formula, count, estimate, or simulation",
  computed: "computed by Protolab, or recalled without the source",
  fitted:
    "a measurement that does not test Protolab independently, because the inputs were fitted or chosen to match it",
  duplicate: "a measurement that another table already counts",
  input: "a value that serves as an input to other comparisons",
} as const;

export type EvidenceKind = keyof typeof EVIDENCE_KINDS;

/** The ways in which a comparison can be weaker than its verdicts suggest. */
export const CAVEAT_KINDS = {
  excluded: "rows left out because of their measured or simulated result",
  omitted: "data left out for another reason",
  assumed: "an input that the source does not give, or a simplified setup",
  hindsight: "the model, an input, or the data was changed after a first comparison",
  "late tolerance": "the tolerance was not fixed independently of the comparison",
} as const;

export interface Caveat {
  readonly kind: keyof typeof CAVEAT_KINDS;
  readonly text: string;
}

export interface Evidence {
  readonly kind: EvidenceKind;
  /**
   * Cases whose kind of evidence differs from that of the table. A case is selected if its `case` and
   * `measure` fields, joined by a comma, contain `text`.
   */
  readonly exceptions: readonly { readonly kind: EvidenceKind; readonly text: string }[];
  readonly caveats: readonly Caveat[];
  /** Total number of rows that the `excluded` caveats report as left out. */
  readonly excludedRows: number;
}

/**
 * Parses the header of a table.
 *
 * @throws DataError or UsageError if the kind is missing or unknown, or if an exclusion has no count
 */
export function evidenceOf({ name, comment }: Pick<PublishedTable, "name" | "comment">): Evidence {
  const kinds = [...comment.matchAll(/^evidence: (.*?)(?: for "(.+)")?$/gm)].map(([, kind, text = ""]) => {
    if (!Object.hasOwn(EVIDENCE_KINDS, kind))
      throw unknownName(name, "evidence", kind, Object.keys(EVIDENCE_KINDS));
    return { kind: kind as EvidenceKind, text };
  });
  const own = kinds.filter(({ text }) => text === "");
  if (own.length !== 1)
    throw new DataError(`${name}: header must have one line "# evidence: KIND", got ${own.length}`);
  const caveats = [...comment.matchAll(/^([a-z ]+): (.+)$/gm)]
    .filter(([, kind]) => Object.hasOwn(CAVEAT_KINDS, kind))
    .map(([, kind, text]) => ({ kind: kind as Caveat["kind"], text }));
  let excludedRows = 0;
  for (const { text } of caveats.filter(({ kind }) => kind === "excluded")) {
    if (!/^\d+ rows?\b/.test(text))
      throw new DataError(`${name}: excluded must start with a number of rows, got "${text}"`);
    excludedRows += Number.parseInt(text, 10);
  }
  return { kind: own[0].kind, exceptions: kinds.filter(({ text }) => text !== ""), caveats, excludedRows };
}

/** Returns the kind of evidence of one case of a table. */
export function kindOfCase(evidence: Evidence, one: Pick<ReproducedCase, "case" | "measure">): EvidenceKind {
  const label = `${one.case}, ${one.measure}`;
  return evidence.exceptions.find(({ text }) => label.includes(text))?.kind ?? evidence.kind;
}
