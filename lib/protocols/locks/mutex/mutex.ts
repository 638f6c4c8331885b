/**
 * Distributed mutual exclusion with seven classic algorithms.
 *
 * Source      Lamport, CACM 21(7), 1978; Ricart & Agrawala, CACM 24(1), 1981; Maekawa, TOCS 3(2), 1985, with
 *             the deadlock fix by Sanders, TOCS 5(3), 1987; Suzuki & Kasami, TOCS 3(4), 1985; Raymond, TOCS
 *             7(1), 1989; Le Lann, IFIP 1977 (token ring). The comparison follows Singhal, "A Taxonomy of
 *             Distributed Mutual Exclusion", JPDC 18(1), 1993.
 * Promises    At most one node is in the critical section, and every request is eventually granted.
 * Assumes     Nodes never crash. Messages may be lost, duplicated, or reordered, but not forged.
 * Leaves out  Crashes. A node that crashes in the critical section blocks all others. For locks with leases,
 *             see `lock-service`.
 *
 * For each client operation, the node requests the critical section, stays in it for `hold`, leaves, and then
 * replies. A node serves its clients one at a time, in arrival order.
 */
import { counted } from "../../../simulation/custom-metrics.ts";
import type { NodeId, Operation, Protocol } from "../../../simulation/protocol.ts";
import { overdue } from "../../overdue.ts";
import { lockDemand } from "../lock-use.ts";
import { linkTo } from "../ordered-links.ts";
import { nextAwaited } from "../waiting-clients.ts";
import { checkTimeout, deliver, missing } from "./messaging.ts";
import { central, lamport, maekawa, ricartAgrawala } from "./permission.ts";
import {
  type Algorithm,
  type Ctx,
  derive,
  type MutexMessage,
  type MutexNode,
  type MutexRules,
  mutexRules,
  parameters,
  type Settings,
} from "./state.ts";
import { parentOf, raymond, suzukiKasami, tokenRing } from "./token.ts";

const algorithms: Readonly<Record<Settings["algorithm"], Algorithm>> = {
  central,
  lamport,
  maekawa,
  raymond,
  "ricart-agrawala": ricartAgrawala,
  "suzuki-kasami": suzukiKasami,
  "token-ring": tokenRing,
};

const TOKEN_ALGORITHMS: readonly Settings["algorithm"][] = ["suzuki-kasami", "raymond", "token-ring"];

function boot(ctx: Ctx): MutexNode {
  const { self, settings } = ctx;
  // Only Suzuki-Kasami needs an array of sequence numbers with one entry per node.
  const perNode = (): number[] => (settings.algorithm === "suzuki-kasami" ? Array(ctx.nodes).fill(0) : []);
  const node: MutexNode = {
    self,
    links: [],
    operations: [],
    phase: "outside",
    clock: 0,
    stamp: 0,
    grants: new Set(),
    requests: [],
    granted: null,
    failedBy: new Set(),
    inquiredBy: new Set(),
    told: new Set(),
    inquired: false,
    token:
      self === 0 && TOKEN_ALGORITHMS.includes(settings.algorithm)
        ? { granted: perNode(), waiting: [] }
        : null,
    asked: perNode(),
    towards: parentOf(self, settings.branches),
    hasAsked: false,
    checks: 0,
    alarms: 0,
    heard: new Map(),
    revision: 0,
    since: 0,
    entries: 0,
    letters: 0,
    secondsWaited: 0,
    secondsInside: 0,
  };
  // Start the token circulating.
  if (settings.algorithm === "token-ring") tokenRing.leave(node, ctx);
  return node;
}

/** Requests the critical section if this node is idle and a client is waiting. */
function begin(node: MutexNode, ctx: Ctx): void {
  if (node.phase !== "outside" || nextAwaited(node.operations, ctx) === undefined) return;
  node.phase = "waiting";
  node.since = ctx.localTime();
  node.checks = 0;
  algorithms[ctx.settings.algorithm].ask(node, ctx);
  if (node.phase === "waiting") ctx.setTimer("look", ctx.settings.rpcTimeout);
}

function leave(node: MutexNode, ctx: Ctx): void {
  node.phase = "outside";
  node.revision++;
  node.secondsInside += ctx.localTime() - node.since;
  algorithms[ctx.settings.algorithm].leave(node, ctx);
  const operation = node.operations.shift() as Operation;
  ctx.reply(operation, operation.id);
  begin(node, ctx);
}

const onMessage = (node: MutexNode, letter: MutexMessage, from: NodeId, ctx: Ctx): void =>
  deliver(node, letter, from, ctx, algorithms[ctx.settings.algorithm]);

const isInside = ({ phase }: MutexNode): boolean => phase === "inside";

/**
 * Distributed mutual exclusion with a choice of seven algorithms: a central coordinator, Lamport,
 * Ricart-Agrawala, Maekawa, Suzuki-Kasami, Raymond, and a token ring.
 *
 * @example mutex({ network: network.lan({ nodes: 13, rtt: ms(1) }), algorithm: "maekawa" }).settings.hold; // => 0.01
 */
export const mutex: Protocol<typeof parameters, MutexNode, MutexMessage, object, MutexRules> = {
  name: "mutex",
  title: "Mutual exclusion: seven algorithms",
  source:
    "Lamport, CACM 1978; Ricart & Agrawala, CACM 1981; Maekawa, TOCS 1985; Suzuki & Kasami, TOCS 1985; Raymond, TOCS 1989",
  promises: "at most one node is in the critical section, and every request is eventually granted",
  assumes: "nodes never crash; messages are never forged",
  leavesOut: "crashes (a node that crashes in the critical section blocks all others)",
  parameters,
  nodeLimit: "fleetNodes",
  // With the default hold time of 10 ms, this rate gives 50% utilization.
  defaults: { rate: "50 1/s", clients: "every node" },
  rules: mutexRules,
  entry: "any",
  answers: "none",
  noWriteRetry: true,
  commits: false,
  isSerial: true,
  demands: (settings, load) => lockDemand(settings, { ...load, keys: 1 }),
  derive,
  boot,
  ready: () => true,
  request(node, operation, ctx) {
    node.operations.push(operation);
    begin(node, ctx);
  },
  timers: { leave, look: checkTimeout },
  messages: {
    request: onMessage,
    grant: onMessage,
    release: onMessage,
    token: onMessage,
    inquire: onMessage,
    relinquish: onMessage,
    failed: onMessage,
    missing,
    taken: (node, letter, from) => linkTo(node.links, from).kept.dropBefore(letter.taken),
  },
  // A Suzuki-Kasami token carries 8 bytes for each node that it has been granted to, and 8 for each waiter.
  bytes: ({ token }, { headerBytes }) =>
    headerBytes +
    (token === null ? 0 : 8 * (token.granted.filter((last) => last > 0).length + token.waiting.length)),
  role: (node, { algorithm }) => (algorithm === "central" && node === 0 ? "coordinator" : "member"),
  always: {
    oneInside: (nodes, changed) =>
      (changed !== undefined && !isInside(changed)) || nodes.filter(isInside).length <= 1,
  },
  revision: ({ revision }) => revision,
  sometimes: {
    severalWait: (nodes) => nodes.filter(({ phase }) => phase === "waiting").length > 1,
    waitedForLong: (nodes) => nodes.some(({ alarms }) => alarms > 0),
  },
  describe: ({ phase, stamp, requests, token }) =>
    `${phase}${phase === "waiting" && stamp > 0 ? `, request ${stamp}` : ""}${token === null ? "" : ", has the token"}${
      requests.length > 0 ? `, ${requests.length} queued` : ""
    }`,
  counts({ entries, letters, secondsWaited, secondsInside, phase, since }, at) {
    const late = overdue(phase === "waiting" ? [since] : [], at);
    return {
      entries,
      letters,
      secondsInside,
      waited: entries + late.waits,
      secondsWaited: secondsWaited + late.seconds,
    };
  },
  measures: {
    messagesPerEntry: {
      dimension: "one",
      title: "messages per entry",
      better: "lower",
      meaning: "messages sent per entry into the critical section, excluding a node's messages to itself",
      of: counted.per("letters", "entries"),
    },
    timeToEnter: {
      dimension: "time",
      title: "time to enter",
      better: "lower",
      meaning:
        "mean time from a node's request until it enters the critical section; a wait still open at the end of the run counts if it exceeds rpcTimeout",
      of: counted.per("secondsWaited", "waited"),
    },
    synchronisationDelay: {
      dimension: "time",
      title: "synchronization delay",
      better: "lower",
      meaning:
        "idle time of the critical section per entry; under contention, the time from one node's exit to the next node's entry",
      of: (counts, seconds) => {
        const sum = (name: string): number => counts.reduce((total, count) => total + count[name], 0);
        return sum("entries") === 0 ? Number.NaN : (seconds - sum("secondsInside")) / sum("entries");
      },
    },
  },
};
