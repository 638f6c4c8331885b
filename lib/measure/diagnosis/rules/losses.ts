/** The rules on requests and measurements that did not succeed. */
import { sum } from "../../../core/math/sum.ts";
import { percent } from "../../../core/words.ts";
import { findProtocol } from "../../../protocols/index.ts";
import { profileOf } from "../../../simulation/profile.ts";
import { isIncomplete, lossWarning, requestsIn, unservedShare } from "../../estimation/requests.ts";
import { NOTABLE_LOSS } from "../lost-work.ts";
import { CLIENTS, COMPLETE, STREAMS } from "../regime.ts";
import { causeText } from "../resources.ts";
import type { Rule } from "../rule.ts";
import { endsOf } from "../silence.ts";

export const fewAnswers: Rule = {
  code: "no-answers",
  regimes: STREAMS,
  effect: "no answers",
  check({ summaries, workload, cause }) {
    const silent = summaries.findIndex(({ halves }) => halves === null);
    if (silent < 0) return null;
    const ends = endsOf(summaries[silent], workload);
    return `fewer than 2 requests succeeded in run ${silent}${ends && ` (${ends})`}${cause?.isFull ? causeText(cause) : ""}`;
  },
};

export const partlyAnswered: Rule = {
  code: "lost-requests",
  regimes: CLIENTS,
  effect: "partly answered",
  check: ({ counts, system }) =>
    isIncomplete(unservedShare(counts, system), { statistic: "mean" }) && lossWarning(counts),
};

export const lostRequests: Rule = {
  ...partlyAnswered,
  effect: "warn",
  // Requests from the warm-up are left to the warning about starvation.
  check: ({ summaries, counts, system }, state) =>
    state !== "no answers" &&
    sum(summaries.map((run) => requestsIn(run) - run.ok)) > NOTABLE_LOSS * counts.requests &&
    lossWarning(counts, profileOf(findProtocol(system.protocol)).main !== undefined),
};

export const lostWork: Rule = {
  code: "lost-work",
  regimes: COMPLETE,
  effect: "warn",
  check: (e) => e.lostWork,
};

/** Without clients, an unfinished measurement is a valid outcome, such as an alert that never fires. */
export const unfinishedMeasurements: Rule = {
  code: "unfinished-measurements",
  regimes: CLIENTS,
  effect: "warn",
  check: ({ observed, summaries, wholes = summaries, seconds }, state) =>
    observed.map(({ name, title, samples, mean, pending }) => {
      const all = pending + sum(samples.map(({ count }) => count)) / summaries.length;
      // By Little's law, the mean number in progress is the rate of measurements times their mean duration.
      const usual = (all * mean * summaries.length) / wholes.length / seconds || 0;
      const excess = state === "unstable" ? pending : pending - 2 * usual - 1;
      const fraction = pending / all;
      const message = `${percent(fraction)} of the measurements of the ${title} never finished, and its mean leaves them out`;
      return isIncomplete(excess / all, { statistic: "mean" }) && { metrics: [name], fraction, message };
    }),
};
