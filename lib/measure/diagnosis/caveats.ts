/** Classifies warnings by their codes, for the tables, charts, and reports that treat some of them differently. */
import type { Warning } from "../../core/warning.ts";
import { CODES, declared, type WarningCode } from "../../core/warning-codes.ts";
import type { LoadState } from "./state.ts";

/** The code of the warning that gives the reason for each state without a mean. */
export const STATE_CODES: Readonly<Partial<Record<LoadState, WarningCode>>> = {
  unstable: "unstable",
  unsettled: "unsettled",
  limit: "limit",
  "no answers": "no-answers",
};

/** Why a point in each of those states has no mean, as captions and printed tables say it. */
export const STATE_CAUSES: Readonly<Partial<Record<LoadState, string>>> = Object.fromEntries(
  Object.entries(STATE_CODES).map(([state, code]) => [state, CODES[code].text]),
);

export const isRequestLoss = ({ code }: Warning): boolean => code === "lost-requests";

/** Whether a warning only repeats a point's state or its number of lost requests. */
export const repeatsOutcome = (warning: Warning): boolean =>
  isRequestLoss(warning) || Object.values(STATE_CODES).some((code) => code === warning.code);

/** Whether a warning is the one that every product gets unless the user describes its stalls. */
export const isAboutStalls = ({ code }: Warning): boolean => code === "no-stalls";

/** Whether a warning is a permanent property of a product's costs, and not a problem of one result. */
export const isCaveat = (warning: Warning): boolean => declared(warning).isCaveat === true;

export const isAdvice = (warning: Warning): boolean => declared(warning).isAdvice === true;

/** Returns a warning without a label in its fewest words. */
export const tersely = (warning: Warning): Warning => ({
  ...warning,
  message: declared(warning).terse ?? warning.message,
});

/** Returns one clause for the warnings of one code, or undefined if each needs its own. */
export function clauseOf(warnings: readonly Warning[]): string | undefined {
  const { message } = warnings[0];
  const { span: ofRange, separate } = declared(warnings[0]);
  const fractions = warnings.flatMap(({ fraction }) => fraction ?? []);
  const ends = [Math.min(...fractions), Math.max(...fractions)];
  const span = (): string =>
    [...new Set(ends.map((end) => `${Number((100 * end).toPrecision(end > 0.99 ? 3 : 2))}%`))].join(" to ");
  if (fractions.length > 0 && ofRange) return ofRange(span());
  if (warnings.every((one) => one.message === message) || separate) return undefined;
  return fractions.length > 0 && isRequestLoss(warnings[0])
    ? `${span()} of the requests were rejected or got no reply, and latencies leave them out`
    : `for example, ${message}`;
}

/** Returns a warning as a caption states it, without advice if its cause has such a form. */
export function briefly(warning: Warning): Warning {
  const { caption, text } = declared(warning);
  const finding = warning.finding ?? (caption && text);
  const { message } = warning.at ?? warning;
  return finding === undefined ? warning : { ...warning, message: warning.message.replace(message, finding) };
}

/** Whether a warning is so small that a caption states it as a caveat. */
export const isMinor = (warning: Warning): boolean =>
  isAdvice(warning) || (warning.fraction ?? 1) < Number(declared(warning).minorBelow);
