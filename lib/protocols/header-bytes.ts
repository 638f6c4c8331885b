/** Finds the fixed size of a protocol's messages, also if no setting states it. */
import { Memo } from "../core/collections/memo.ts";
import { deterministic } from "../core/distributions.ts";
import { DomainError, LimitError, orElse } from "../core/errors.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../core/spec/system.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { oneAtATime, withDelaysAlone } from "./idle-delays.ts";
import { protocolNamed } from "./index.ts";

/** A payload that exceeds any header, so that the remainder of a message's size is its fixed part. */
export const TRACED_PAYLOAD = 2 ** 14;

interface Sent {
  readonly from: number;
  readonly to: number;
  readonly bytes: number;
}

/** Returns the smallest fixed part of the messages between nodes, in a trace with `TRACED_PAYLOAD`. */
export function smallestFixedPart(messages: readonly Sent[], nodes: number): number | undefined {
  const smallest = messages
    .filter(({ from, to }) => Math.max(from, to) < nodes)
    .map(({ bytes }) => bytes % TRACED_PAYLOAD)
    .reduce((least, size) => (size > 0 && size < least ? size : least), TRACED_PAYLOAD);
  return smallest < TRACED_PAYLOAD && Number.isInteger(smallest) ? smallest : undefined;
}

const known = new WeakMap<object, Memo<number>>();

/** Returns the setting `headerBytes`. Without one, it traces a request, and returns 0 if that shows no header. */
export function headerBytesOf(given: SystemSpec, load: WorkloadSpec): number {
  const { headerBytes } = given.settings;
  if (headerBytes !== undefined) return Number(headerBytes);
  if (!hasClients(load) || load.roles !== undefined) return 0;
  const protocol = protocolNamed(given.protocol);
  const system = withDelaysAlone(given);
  const workload: WorkloadSpec = {
    ...oneAtATime(load, TRACED_PAYLOAD),
    arrivals: { process: "closed", clients: 1, think: deterministic(0).spec },
    reads: 0,
  };
  const traced = (): number => {
    const { trace } = simulateRun(protocol, system, workload, {
      seed: 1,
      operations: 1,
      history: "off",
      maxEvents: 1e6,
      record: { from: 0, to: Number.POSITIVE_INFINITY },
    });
    return smallestFixedPart(trace?.messages ?? [], system.network.placement.length) ?? 0;
  };
  const memo = known.get(protocol) ?? new Memo<number>(256);
  known.set(protocol, memo);
  return memo.get(canonicalJson([system, workload]), () => orElse([DomainError, LimitError], 0, traced));
}
