/** Combines the warnings of several points or designs into a few lines. */

import type { Warning } from "../../core/warning.ts";
import { declared } from "../../core/warning-codes.ts";
import { counted } from "../../core/words.ts";
import type { PointShape } from "../planning/points.ts";
import { isAdvice, isCaveat } from "./caveats.ts";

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

/** Gives the warnings of one cause at several points one message, which counts them and quotes the largest or else the first. */
function ofAllPoints(group: readonly Warning[]): Warning {
  const first = group.reduce((worst, one) => (Number(one.fraction) > Number(worst.fraction) ? one : worst));
  if (group.length === 1) return first;
  const points = counted(new Set(group.map(({ at }) => at?.label)).size, "point");
  const isSame = group.every((one) => unlabeled(one) === unlabeled(first));
  return {
    ...first,
    message: isSame
      ? `at ${points}, ${unlabeled(first)}`
      : `${first.message} (${points} have such a warning)`,
  };
}

/** Keeps one message for each cause. A cause whose warnings state different facts keeps the first `most` of them. */
function byCause(warnings: readonly Warning[], most?: number): string[] {
  const causeOf = (warning: Warning): unknown =>
    warning.at?.point === undefined || declared(warning).separate || warning.code === undefined
      ? (warning.at?.point && unlabeled(warning)) || warning
      : warning.code;
  const merged = [...Map.groupBy(warnings, causeOf).values()].map(ofAllPoints);
  if (most !== undefined) return warningMessages(merged, most);
  return [...Map.groupBy(merged, ({ code, kind }) => code ?? kind).values()].flatMap((own) =>
    warningMessages(own),
  );
}

/** Formats warnings as one sentence for each cause. Advice and permanent caveats come last, as notes. */
export function warningSentences(warnings: readonly Warning[], most?: number): string[] {
  const problems = byCause(warnings.filter(isProblem), most);
  // A caveat concerns a product, whatever the point.
  const caveats = warnings.filter(isCaveat).map(unlabeled);
  return [
    ...problems.map((text) => `Warning: ${text}.`),
    ...[...new Set([...byCause(warnings.filter(isAdvice), most), ...caveats])].map(
      (text) => `Note: ${text}.`,
    ),
  ];
}

/** Whether a warning is a reason to distrust a result. */
export const isProblem = (warning: Warning): boolean => !isCaveat(warning) && !isAdvice(warning);
