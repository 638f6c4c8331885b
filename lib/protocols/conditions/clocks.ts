/** Conditions under which the settings of the clock protocols take effect. */
import type { causalMessages } from "../clocks/causal-messages.ts";
import type { clockSync } from "../clocks/clock-sync.ts";
import type { commitWait } from "../clocks/commit-wait.ts";
import { bytesCost, type ConditionsOf, clientLinks, keysFor, LOG_GROUPS } from "./common.ts";

const clockSyncConditions: ConditionsOf<typeof clockSync> = { payload: [clientLinks("any node")] };

const commitWaitConditions: ConditionsOf<typeof commitWait> = {
  ...LOG_GROUPS,
  groups: [keysFor("groups", (s) => s.groups)],
};

const causalMessagesConditions: ConditionsOf<typeof causalMessages> = { clock: [bytesCost] };

export const CLOCKS: Readonly<Record<string, object>> = {
  "clock-sync": clockSyncConditions,
  "commit-wait": commitWaitConditions,
  "causal-messages": causalMessagesConditions,
};
