/**
 * Warnings and notes that are attached to results.
 *
 * Tables, charts, and reports select them by their fields, and never by their wording.
 */

/**
 * The kinds of warnings. Programs may rely on the kind. The wording of the message may change.
 *
 * - `overload`: demand reaches the capacity of a resource, or a backlog grows.
 * - `losses`: requests were rejected or timed out, or other work was lost.
 * - `unfinished`: work was still pending when the runs ended.
 * - `short-run`: the runs are too short for the slowest time scale of the system.
 * - `no-effect`: a setting has no effect on this system.
 * - `assumption`: the result depends on something that the user did not state.
 * - `unfair`: a default handicaps one of the compared systems, or the systems give different guarantees.
 */
export type WarningKind =
  "overload" | "losses" | "unfinished" | "short-run" | "no-effect" | "assumption" | "unfair";

/** A reason to distrust a result or to interpret it with care. */
export interface Warning {
  readonly kind: WarningKind;
  /** One sentence that gives the cause and the relevant numbers, without a final period. */
  readonly message: string;
  /** The message without its advice, for a caption. Absent if the `code` alone decides that wording. */
  readonly finding?: string;
  /** The cause, such as `lost-requests`. Absent in some warnings of stored results and of users' programs. */
  readonly code?: string;
  /** The metrics concerned, without a statistic. Absent if the warning may concern any metric. */
  readonly metrics?: readonly string[];
  /** The size of the problem, such as the fraction of requests that were lost. Absent if it has no size. */
  readonly fraction?: number;
  /** The point, design, or scenario concerned. Absent in a row, and if all rows of a result have the warning. */
  readonly at?: WarningPlace;
}

/** The part of a result that a warning concerns. */
export interface WarningPlace {
  /** The name that the message gives it, such as `rate 200/s`. */
  readonly label: string;
  /** The swept values, as in `row.point`. Absent unless the result is a sweep. */
  readonly point?: Readonly<Record<string, number | string | boolean>>;
  /** The message without the label. */
  readonly message: string;
}

/** A statement about how a result was obtained. */
export interface Note {
  /** The topic, such as `fit`. With `intervals`, the text is a noun phrase that a table or chart introduces. */
  readonly code: string;
  readonly text: string;
  /** A short form for a caption, if the note changes how a chart is read. */
  readonly brief?: string;
  /** A short form for the first line below a table, which then folds the text. */
  readonly onScreen?: string;
  /** The ID of the model concerned. */
  readonly model?: string;
  /** The computed column concerned. */
  readonly metric?: string;
}

/** Turns a plain sentence into a note without a topic. */
export const asNote = (note: Note | string): Note =>
  typeof note === "string" ? { code: "", text: note } : note;

/** Turns sentences into notes on one topic. */
export const notesOn = (code: string, texts: readonly string[]): Note[] =>
  texts.map((text) => ({ code, text }));
