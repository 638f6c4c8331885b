/** Combines the warnings of several points or designs into a few lines. */

import type { Warning } from "../../core/warning.ts";
import { counted } from "../../core/words.ts";
import type { PointShape } from "../planning/points.ts";
import { isCaveat } from "./caveats.ts";

/** The warnings of one point or design. */
export interface Labeled {
  /** Name of the point or design, such as "rate 200 1/s". Empty if there is only one. */
  readonly label: string;
  readonly point?: PointShape;
  readonly warnings: readonly Warning[];
}

/** Returns a warning's message without the label that `mergeWarnings` may have added. */
export const unlabeled = (warning: Warning): string => (warning.at ?? warning).message;

/** Starts a warning with the name of its point, if there is one. */
export function labeledWarning(
  warning: Warning,
  label: string,
  point?: PointShape,
  preposition = "at",
): Warning {
  const at = { label, ...(point && { point }), message: unlabeled(warning) };
  return label === "" ? warning : { ...warning, message: `${preposition} ${label}, ${warning.message}`, at };
}

/** Lists every warning with its point. A warning that all points share appears once, without a label. */
export function mergeWarnings(sources: readonly Labeled[], preposition = "at"): Warning[] {
  const counts = new Map<string, number>();
  for (const { message } of sources.flatMap(({ warnings }) => warnings))
    counts.set(message, (counts.get(message) ?? 0) + 1);
  const isShared = ({ message }: Warning): boolean => counts.get(message) === sources.length;
  const own = sources.flatMap(({ label, point, warnings }) =>
    warnings.flatMap((warning) =>
      isShared(warning) ? [] : labeledWarning(warning, label, point, preposition),
    ),
  );
  return [...(sources[0]?.warnings.filter(isShared) ?? []), ...own];
}

/**
 * Returns the first `most` warnings of each kind. If any warnings of a kind are omitted, the last
 * message of that kind says how many. No reason why a comparison is unfair is omitted.
 */
export function firstWarnings(warnings: readonly Warning[], most = 2): Warning[] {
  return [...new Set(warnings.map(({ kind }) => kind))].flatMap((kind) => {
    const own = warnings.filter((warning) => warning.kind === kind);
    const more = own.length - most;
    if (more <= 0 || kind === "unfair") return own;
    const message = `${own[most - 1].message} (and ${counted(more, "more warning")} of this kind)`;
    return [...own.slice(0, most - 1), { ...own[most - 1], message }];
  });
}

/** Returns the messages of `firstWarnings`. */
export const warningMessages = (warnings: readonly Warning[], most?: number): string[] =>
  firstWarnings(warnings, most).map(({ message }) => message);

/** Appends the reasons why a comparison may be unfair to the sentence that names its winner. */
export const withCaveats = (finding: string, unfair: readonly Warning[]): string =>
  [finding, ...unfair.map(({ message }, i) => `${i === 0 ? "However" : "Also"}, ${message}.`)].join(" ");

/** Formats the result of `warningMessages` as sentences. Permanent caveats come last, as notes. */
export function warningSentences(warnings: readonly Warning[], most?: number): string[] {
  const problems = warningMessages(
    warnings.filter((warning) => !isCaveat(warning)),
    most,
  );
  // A caveat concerns a product, whatever the point.
  const caveats = warnings.filter(isCaveat).map(unlabeled);
  return [
    ...problems.map((text) => `Warning: ${text}.`),
    ...[...new Set(caveats)].map((text) => `Note: ${text}.`),
  ];
}
