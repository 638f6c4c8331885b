import { test } from "node:test";
import { constantDelay } from "../consensus/quorums/atoms.ts";
import { near } from "../queueing/checks.fixture.ts";
import type { FlowCosts } from "./flow-load.ts";
import { FlowPath, type Stations } from "./flow-path.ts";
import { type Action, ANSWER, HEADER, OPERATION } from "./message-flow.ts";

/** Receiving a message takes 1 s, and everything else is free. */
const COSTS: FlowCosts = {
  headerBytes: 0,
  payload: 0,
  payloadScv: 0,
  replyPayload: 0,
  egressPerByte: 0,
  ingressPerByte: 0,
  diskPerByte: 0,
  cpuReceive: 1,
  cpuReceiveScv: 0,
  cpuSend: 0,
  cpuSendScv: 0,
  cpuPerByte: 0,
  cores: 1,
  durable: true,
};

const none = (): number => 0;

/** A link takes 10 s, a write 100 s, and a whole job 5 s. The only wait is behind three messages of a burst. */
const STATIONS: Stations = {
  link: () => ({ delay: constantDelay(10, "propagation"), alone: 1, free: 1 }),
  disk: () => ({ delay: constantDelay(100, "disk"), alone: 1 }),
  job: () => 5,
  burstWait: (_from, _to, each) => 3 * each,
  cpu: none,
  commands: none,
  absorbed: none,
  own: none,
  egress: none,
  egressBusy: none,
  window: none,
  entry: () => 0,
  ingress: none,
  burst: none,
  egressBurst: none,
  inLockstep: false,
  overtaken: (delay) => delay,
  inOrder: (delay) => delay,
};

/** Returns when a leader replies, if it needs the vote of one follower that first runs `before`. */
function latency(before: readonly Action[]): number {
  const vote: Action = { send: HEADER, to: 0, does: [{ vote: "stored" }] };
  const flow = {
    at: 0,
    does: [{ send: OPERATION, to: 1, does: [...before, vote] }],
    quorums: [{ name: "stored", at: 0, needed: 1, does: ANSWER }],
  };
  return new FlowPath(2, flow, 0, COSTS, STATIONS).answer?.moment.mean ?? Number.NaN;
}

test("only a vote that a disk write releases waits for the whole jobs of the earlier votes in its burst", () => {
  // Three messages are received, and two cross a link.
  near(latency([]), 3 * 1 + 2 * 10);
  // The write and three whole jobs come on top.
  near(latency([{ persist: OPERATION }]), 3 * 1 + 2 * 10 + 100 + 3 * 5);
});
