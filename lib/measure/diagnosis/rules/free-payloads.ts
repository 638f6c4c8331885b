/** Warns if the messages of a user's protocol do not pay for the values that they would have to carry. */

import { deterministic, meanOf } from "../../../core/distributions.ts";
import { succeeds } from "../../../core/errors.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { probedProtocol } from "../../../runs/code/protocol-code.ts";
import { profileOf } from "../../../simulation/profile.ts";
import type { AnyProtocol } from "../../../simulation/protocol.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { NOTABLE } from "../../estimation/transport-trials.ts";
import { CLIENTS } from "../regime.ts";
import type { Found, Rule } from "../rule.ts";
import type { Runs } from "../state.ts";

const PROBE = { seed: 1, operations: 5, maxEvents: 2e4, history: "off" } as const;

/** Returns the size of the largest message of a few requests, or NaN if they send none or fail. */
function largestMessage({ system, workload }: Runs, reads: number, payload: number): number {
  const protocol = probedProtocol(system);
  const sizes: number[] = [];
  const bytes: AnyProtocol["bytes"] = (message, settings) => {
    const size = protocol.bytes(message, settings);
    sizes.push(size);
    return size;
  };
  const load = { ...workload, reads, payload: deterministic(payload).spec };
  // The study's own runs report any error.
  if (!succeeds([Error], () => simulateRun({ ...protocol, bytes }, { ...system, faults: [] }, load, PROBE)))
    return Number.NaN;
  return sizes.length === 0 ? Number.NaN : Math.max(...sizes);
}

export const freePayloads: Rule = { code: "free-payloads", regimes: CLIENTS, effect: "warn", check };

function check(runs: Runs): Found {
  const { system, workload, summaries } = runs;
  const protocol = protocolNamed(system.protocol);
  const { clientMessages, name } = protocol;
  if (!profileOf(protocol).hasUserHandlers || workload.roles !== undefined) return [];
  const payload = Math.round(meanOf(workload.payload));
  const transmission = (8 * payload) / (system.network.egress ?? Number.POSITIVE_INFINITY);
  if (!(transmission > NOTABLE * summaries[0]?.latencies.clientLatency.moments.mean)) return [];
  const isFree = (reads: number): boolean =>
    largestMessage(runs, reads, payload) === largestMessage(runs, reads, 2 * payload);
  // Without client handlers, the engine charges the reply to a read.
  const kinds = [
    ...(workload.reads < 1 && isFree(0) ? ["writes"] : []),
    ...(workload.reads > 0 && clientMessages !== undefined && isFree(1) ? ["reads"] : []),
  ];
  const message = `no message of ${name} grows with the payload of ${kinds.join(" or ")}, so those values travel for free; count operation.bytes in the field bytes`;
  return kinds.length > 0 && message;
}
