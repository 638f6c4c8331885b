/** The waits from which a latency formula is composed. Each is a term of queueing theory with one meaning. */

import { listed } from "../../core/words.ts";
import { type Symbols, sub, symbolsFrom } from "../../formula/field-symbols.ts";
import { termOf } from "../algebra/read-term.ts";
import type { System } from "../algebra/shorten.ts";
import { QUEUE_TITLES, WAITS } from "../algebra/symbols.ts";
import { isOne, ONE, substituted, type Term, unmarked } from "../algebra/terms.ts";
import type { Basis } from "../terms/basis.ts";
import { mixesReads } from "../terms/limits.ts";
import type { Structure } from "../terms/structure.ts";
import { isLed } from "../trace/roles.ts";
import { waitInputsOf } from "./wait-inputs.ts";

export interface WaitTerm {
  /** The index of its symbol, as in `W_link`. Terms that are alternatives to each other share it. */
  readonly index: string;
  readonly meaning: string;
  readonly term: Term;
  /** 0 for the textbook's term of a queue, and more for one that a reader expects less. */
  readonly rarity: number;
}

/** A wait with its term as text, in which `syncVisits` stands for the fsyncs on the path. */
export type Row = readonly [index: string, rarity: number, text: string, meaning: string];

export const syncVisits = ({ write }: Structure): Term => unmarked(write.paths[0]["fsync"] ?? ONE);

export const waitTermsFrom = (structure: Structure, rows: readonly Row[]): WaitTerm[] =>
  rows.map(([index, rarity, text, meaning]) => {
    const term = substituted(termOf(text), { syncVisits: syncVisits(structure) });
    return { index, rarity, meaning, term };
  });

/** The mean wait of M/D/1 or, with several cores, Sakasegawa's approximation for M/D/c. */
export function queueWait(demand: string, cores: number): string {
  const busy = `rate * ${demand}`;
  const exponent = Number((Math.sqrt(2 * (cores + 1)) - 1).toPrecision(3));
  return `${cores === 1 ? `rate * ${demand} ^ 2` : `(${busy}) ^ ${exponent} * ${demand}`} / (2 * (1 - ${busy}))`;
}

const coresOf = ({ structure }: Basis, queue: string): number =>
  queue === "cpu" ? structure.screened.subject.system.cpu.cores : 1;

/** Lists the waits at the busiest resource of one kind. */
function queueRows(basis: Basis, queue: string, has: (name: string) => boolean): Row[] {
  const { structure } = basis;
  const title = QUEUE_TITLES[queue];
  const cores = coresOf(basis, queue);
  const demand = `${queue}Demand`;
  const busy = `rate * ${demand}`;
  const plain = queueWait(demand, cores);
  const onPath = `${queue}OnPath`;
  const squares = `(1 - readShare) * ${queue}OfWrite ^ 2 + readShare * ${queue}OfRead ^ 2`;
  const ofMix: Row[] = [
    [
      queue,
      0,
      `rate * (${squares}) / (2 * (1 - ${busy}))`,
      `M/G/1 wait at the busiest ${title}, for reads and writes`,
    ],
    [
      queue,
      1,
      `(1 - readShare) * rate * (${squares}) / (2 * (1 - ${busy}))`,
      `M/G/1 wait at the busiest ${title}, which only writes see`,
    ],
  ];
  const ofPath: Row[] = [
    [
      `${queue}Path`,
      1,
      `${onPath} * ${busy} / (2 * (1 - ${busy}))`,
      `M/D/1 wait at each ${title} on the path`,
    ],
    [
      `${queue}Path`,
      1,
      `${onPath} * ${busy} / (1 - ${busy})`,
      `slowdown of each ${title} on the path, as in M/M/1 or under processor sharing`,
    ],
    [
      `${queue}Path`,
      2,
      `${onPath} * ${busy} / 2`,
      `rest of another request's turn, at each ${title} on the path that is busy`,
    ],
  ];
  // Without a leader, every node broadcasts. The longest of n similar waits grows with the logarithm of n.
  const ofSlowest: Row = [
    "slowest",
    2,
    `${onPath} * ${busy} * log(nodes) / 2`,
    "wait of the slowest reply behind its sender's own broadcast, which grows with the number of replies",
  ];
  return [
    [queue, 0, plain, `M/D/${cores} wait at the busiest ${title}`],
    [
      queue,
      1,
      `2 * ${plain}`,
      `M/M/${cores} wait at the busiest ${title}, twice that of M/D/${cores}: its times vary, or a request comes twice`,
    ],
    [
      `${queue}Again`,
      2,
      `${busy} * ${plain}`,
      `second wait at the busiest ${title}, if a request's later messages find it busy`,
    ],
    ...(has(`${queue}OfWrite`) && cores === 1 ? ofMix : []),
    ...(has(onPath) ? ofPath : []),
    ...(has(onPath) && queue === "link" && !isLed(structure.screened.subject) ? [ofSlowest] : []),
  ];
}

/** By the Pollaczek-Khinchine formula, each burst of work on a CPU contributes the square of its length. */
const burstWait = (name: string): string => `rate * ${name}Demand ^ 2 / (2 * (1 - rate * cpuDemand))`;

/** Lists the waits of queues in series. They smooth each other's arrivals, so often only the longest wait counts. */
function seriesRows(basis: Basis, queues: readonly string[], has: (name: string) => boolean): Row[] {
  if (queues.length < 2) return [];
  const longest = (factors: Readonly<Record<string, string>> = {}): string => {
    const waits = queues.map(
      (queue) => `${factors[queue] ?? 1} * ${queueWait(`${queue}Demand`, coresOf(basis, queue))}`,
    );
    return `max(${waits.join(", ")})`;
  };
  const meaning = `longest of the M/D/1 waits at the busiest ${listed(queues.map((queue) => QUEUE_TITLES[queue]))}`;
  const plain: Row = ["queue", 1, longest(), `${meaning}, which smooth each other's arrivals`];
  if (!has("sendDemand") || !has("linkDemand")) return [plain];
  // The fraction is near 1 if replies return before the CPU's queue has changed.
  const returning = "(1 + cpuDemand / (cpuDemand + delay))";
  const sending = (crossings: number): string =>
    `max(${burstWait("send")}, ${crossings} * ${queueWait("linkDemand", 1)})`;
  const ofSends = "longer of the waits while the busiest CPU and link send the messages of other requests";
  return [
    plain,
    [
      "queue",
      3,
      longest({ cpu: returning }),
      `${meaning}, where replies that return soon meet the CPU's queue again`,
    ],
    ["out", 3, sending(1), ofSends],
    ["out", 3, sending(2), `${ofSends}, for a request that crosses the link twice`],
  ];
}

/**
 * Lists the waits for nodes that take turns at a duty. A request that meets a burst waits for half of it, and for the
 * queue ahead. It needs several such nodes, and the longest of their waits grows with the logarithm of the busy ones.
 */
const dutyRows = (queues: readonly string[]): Row[] =>
  queues.map((queue) => [
    `${queue}Turns`,
    2,
    `${queue}Burst * log(1 + rate * ${queue}Burst) / (2 * (1 - rate * ${queue}TurnDemand))`,
    `wait at the slowest ${QUEUE_TITLES[queue]} of the nodes that take turns`,
  ]);

/** A request visits the CPU in bursts, first to send and later to receive. */
const burstRows = (has: (name: string) => boolean): Row[] =>
  [
    ["send", "send", "sends"],
    ["receive", "recv", "receives"],
  ].flatMap(([name, index, verb]): Row[] =>
    has(`${name}Demand`)
      ? [[index, 2, burstWait(name), `wait while the busiest CPU ${verb} the messages of other requests`]]
      : [],
  );

function syncRows({ structure }: Basis, queues: readonly string[]): Row[] {
  const share = mixesReads(structure) ? "(1 - readShare) * " : "";
  const each = isOne(syncVisits(structure))
    ? [["1", ""]]
    : [
        ["1", " at one disk"],
        ["syncVisits", " at each disk on the path"],
      ];
  return each.flatMap(([times, where]): Row[] => [
    // An idle period follows an fsync during which no record arrived.
    [
      "fsync",
      0,
      `${share}${times} * fsync / 2 * syncLoad / (syncLoad + exp(-syncLoad))`,
      `wait for the rest of an fsync in progress${where}; the fraction is the probability that there is one`,
    ],
    [
      "fsync",
      1,
      `${share}${times} * fsync * syncLoad / (1 + syncLoad)`,
      `wait for a whole fsync that another record has just started${where}; the fraction is the probability that one has`,
    ],
    [
      "fsync",
      3,
      `${share}${times} * fsync * syncLoad / (1 + syncLoad) * (1 + utilization / 2)`,
      `wait for an fsync that another record has started${where}, and then behind half of the requests that it releases`,
    ],
    ...queues.map(
      (queue): Row => [
        "group",
        1,
        `${share}${times} * rate * ${queue}Demand * fsync / 2`,
        `wait at the ${QUEUE_TITLES[queue]} behind half of the requests that an fsync releases together${where}`,
      ],
    ),
  ]);
}

function batchRows({ demands }: Basis): Row[] {
  const behind = (title: string): string => `wait while the ${title} serves the other requests of the batch`;
  return [
    [
      "busy",
      1,
      "utilization * batchTime / 2",
      "wait for the rest of the batch that the busiest resource is serving",
    ],
    ["busy", 2, "utilization * batchTime", "wait for the batch that the busiest resource has just begun"],
    ...demands.batched.flatMap((queue): Row[] => [
      [
        `${queue}Peers`,
        1,
        `(batchRequests - 1) * ${queue}PerRequest / 2`,
        `${behind(QUEUE_TITLES[queue])}, half of them on average`,
      ],
      [`${queue}Peers`, 1, `(batchRequests - 1) * ${queue}PerRequest`, behind(QUEUE_TITLES[queue])],
      [
        queue,
        2,
        `rate * ${queue}Demand * batchTime / (2 * (1 - rate * ${queue}PerRequest))`,
        `wait at the busiest ${QUEUE_TITLES[queue]} for a batch in service, and for the requests that arrive meanwhile`,
      ],
    ]),
    [
      "replies",
      1,
      "(batchRequests - 1) * cpuSend / 2",
      "wait for the replies to half of the other requests of the batch",
    ],
  ];
}

/** Lists the waits for the protocol itself, and those that only say how the whole path slows down. */
function protocolRows({ structure, slots, idle }: Basis, has: (name: string) => boolean): Row[] {
  const { clients, keys } = structure.screened.subject.workload;
  const load = "rate / capacity";
  // Sakasegawa's approximation for several servers.
  const ofSlots =
    slots === 1
      ? `idleLatency * ${load} / (1 - ${load})`
      : `idleLatency * (${load}) ^ (sqrt(2 * (slots + 1)) - 1) / (slots * (1 - ${load}))`;
  const servers = slots === 1 ? "1" : "m";
  const forSlot: Row[] = [
    ["slot", 0, `${ofSlots} / 2`, `M/D/${servers} wait for a request in flight to end`],
    ["slot", 0, ofSlots, `M/M/${servers} wait for a request in flight to end`],
  ];
  const conflict: Row = [
    "conflict",
    1,
    `(slowPathLatency - writeLatency) * (1 - exp(-rate * delay / ${keys}))`,
    "extra round of a write that meets another on the same key, times the probability that it does",
  ];
  return [
    ...(slots === null ? [] : forSlot),
    ...(has("slowPathLatency") && clients.length > 1 && idle.countsDelays ? [conflict] : []),
    [
      "round",
      4,
      "idleLatency * (1 - exp(-rate * idleLatency)) / 2",
      "wait for the rest of a round in progress, times the probability that there is one",
    ],
    ["path", 5, "idleLatency * utilization", "slowdown of the whole path, in proportion to the load"],
    ["path", 4, "idleLatency * utilization / (1 - utilization)", "slowdown of the whole path, as in M/M/1"],
  ];
}

export interface WaitTerms {
  /** The equations that the terms read. */
  readonly system: System;
  readonly terms: readonly WaitTerm[];
}

/** @param known the equations up to the idle latency and the utilization */
export function waitTermsOf(basis: Basis, known: System): WaitTerms {
  const system = { ...known, ...waitInputsOf(basis) };
  const has = (name: string): boolean => name in system;
  const queues = Object.keys(QUEUE_TITLES).filter((queue) => has(`${queue}Demand`));
  const rows = [
    ...queues.flatMap((queue) => queueRows(basis, queue, has)),
    ...seriesRows(basis, queues, has),
    ...burstRows(has),
    ...dutyRows(queues.filter((queue) => has(`${queue}Burst`))),
    ...(has("syncLoad") ? syncRows(basis, queues) : []),
    ...(basis.batching ? batchRows(basis) : []),
    ...protocolRows(basis, has),
  ];
  return { system, terms: waitTermsFrom(basis.structure, rows) };
}

/** Gives each chosen wait an equation and a symbol. */
export function namedWaits(chosen: readonly WaitTerm[]): {
  readonly system: System;
  readonly symbols: Symbols;
} {
  const named = chosen.map((one, i) => ({ ...one, name: WAITS[i] }));
  return {
    system: Object.fromEntries(named.map(({ name, term }) => [name, term])),
    symbols: symbolsFrom(
      Object.fromEntries(
        named.map(({ name, index, meaning }) => [name, [...sub("W", index), "time", meaning] as const]),
      ),
    ),
  };
}
