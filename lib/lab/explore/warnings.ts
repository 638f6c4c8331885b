/** Rewords the warnings whose advice names settings for which Explore has no control. */
import type { Warning } from "../../core/warning.ts";

const LONGER = "choose Open as notebook for longer runs";

/** Explore's message for each such warning, by code. */
const MESSAGES: Readonly<Record<string, string>> = {
  "free-conflicts": "all clients use one node here, so their requests hardly ever conflict",
  "hidden-staleness": "many keys, or equal and constant delays, can hide stale reads",
  "no-stalls": "no stalls are simulated, so the real product's tail latency is higher",
  paced: "large messages are paced as by TCP's BBR, as on the measured machines",
  "partial-cycle": `the runs cover only part of a cycle over which the system's speed varies; ${LONGER}`,
  "short-warm-up": `the warm-up is too short for a steady state; ${LONGER}`,
  unsettled: `the runs reached no steady state; ${LONGER}`,
};

export const forExplore = (warning: Warning): Warning => ({
  ...warning,
  message: MESSAGES[warning.code ?? ""] ?? warning.message,
});
