/** Names the users and sites that the runs never served. */
import { formatQuantity } from "../../../core/units.ts";
import { listed, percent } from "../../../core/words.ts";
import { isIncomplete, unservedShare } from "../../estimation/requests.ts";
import { perRun, starvedIn } from "../../estimation/starved.ts";
import type { Evidence } from "../evidence.ts";
import { CLIENTS, LOADED } from "../regime.ts";
import type { Found, Rule } from "../rule.ts";
import type { Runs } from "../state.ts";

/** Number of locations that the warning lists. */
const MAX_NAMED = 6;

export const starvation: Rule = { code: "starved", regimes: CLIENTS, effect: "warn", check: starvedClients };

/** Whether clients starve although nearly all requests succeed, as when the starved users send no more. */
export const hidesStarvation = ({ counts: { starved, ...counts }, system }: Evidence): boolean =>
  starved !== undefined && !isIncomplete(unservedShare(counts, system), { statistic: "mean" });

function starvedClients(runs: Runs): Found {
  const summaries = runs.wholes ?? runs.summaries;
  const affected = starvedIn(summaries).filter((run) => run.length > 0);
  if (affected.length === 0) return null;
  const all = affected.flat();
  const names = [...new Set(all.map(({ at }) => at))];
  const others = names.splice(MAX_NAMED).length;
  const places = listed(others > 0 ? [...names, `${others} more`] : names);
  const fraction = Math.min(1, perRun(affected, "fraction"));
  const users = Math.round(perRun(affected, "users"));
  const who = all.every((one) => one.users > 0)
    ? `${users} of ${Math.round(perRun(affected, "users") / fraction)} users, at ${places}, ${users === 1 ? "was" : "were"}`
    : `the clients at ${places}, with ${percent(fraction)} of the load, were`;
  const longest = all.reduce((most, { seconds }) => Math.max(most, seconds), 0);
  const time = formatQuantity(Number(longest.toPrecision(3)), "time");
  return {
    fraction,
    message: `${who} still not served when ${affected.length} of ${summaries.length} runs ended, after waiting for up to ${time}, so latencies describe only the other clients`,
  };
}

/** If requests outlast the measured window, a long latency looks like starvation. */
export const unmeasuredUsers: Rule = {
  code: "too-short",
  regimes: LOADED,
  effect: "lengthen",
  check({ summaries, counts, precision }) {
    const fraction = perRun(
      summaries.map(({ unserved = [] }) => unserved.filter(({ users }) => users > 0)),
      "fraction",
    );
    return (
      !counts.starved &&
      fraction > precision &&
      `${percent(fraction)} of the users have a request that outlasts the measured part of a run`
    );
  },
};
