/** The terms from which the formula of a latency's percentile is composed. Each is the quantile of one wait. */

import type { System } from "../algebra/shorten.ts";
import { QUEUE_TITLES } from "../algebra/symbols.ts";
import { isOne } from "../algebra/terms.ts";
import type { Basis } from "../terms/basis.ts";
import { mixesReads } from "../terms/limits.ts";
import type { WaitTerm } from "./wait-terms.ts";
import { type Row, syncVisits, waitTermsFrom } from "./wait-terms.ts";

/** Returns 1 − p without the digits of rounding. */
const beyond = (p: number): number => Number((1 - p).toPrecision(12));

/** The time of a job at a queue, how rare a term with it is, and the phrase that explains it. */
type Job = readonly [rarity: number, time: string, phrase: string];

function queueRows({ structure }: Basis, queue: string, p: number, has: (name: string) => boolean): Row[] {
  const { protocol, workload } = structure.screened.subject;
  const title = QUEUE_TITLES[queue];
  const busy = `rate * ${queue}Demand`;
  const jobs: Job[] = [[0, `${queue}Demand`, ""]];
  if (protocol.entry === "any" && workload.clients.length > 1)
    jobs.push([1, `nodes * ${queue}Demand`, ", where each node does the work of its own clients' requests"]);
  if (has(`${queue}OnPath`)) jobs.push([2, `${queue}OnPath`, ", for jobs as long as the path's time there"]);
  return jobs.flatMap(([rarity, time, phrase]): Row[] => [
    [
      queue,
      rarity,
      `${time} * waitInServices(${busy}, ${p})`,
      `quantile of the M/D/1 wait at the busiest ${title}${phrase} (the function gives it in service times)`,
    ],
    [
      queue,
      rarity + 1,
      `${time} * max(0, log(${busy} / ${beyond(p)})) / (1 - ${busy})`,
      `quantile of the M/M/1 wait at the busiest ${title}${phrase}`,
    ],
  ]);
}

/** A record finds an fsync in progress with the probability x / (x + e^−x), and its rest is then uniform. */
function syncRows({ structure }: Basis, p: number, queues: readonly string[]): Row[] {
  const visits = syncVisits(structure);
  const rest = `fsync * max(0, 1 - ${beyond(p)} * (1 + exp(-syncLoad) / syncLoad))`;
  const meaning = "quantile of the rest of an fsync in progress";
  return [
    ["fsync", 0, rest, meaning],
    ...(isOne(visits)
      ? []
      : [["fsync", 0, `syncVisits * ${rest}`, `${meaning}, at each disk on the path`] as const]),
    ...queues.map(
      (queue): Row => [
        "group",
        2,
        `rate * ${queue}Demand * fsync`,
        `wait at the ${QUEUE_TITLES[queue]} behind the requests that an fsync releases together`,
      ],
    ),
  ];
}

/** Lists what the slowest requests of an idle system take beyond the mean. */
function idleRows({ structure, situations }: Basis, has: (name: string) => boolean): Row[] {
  const rows: readonly (readonly [applies: boolean, row: Row])[] = [
    [
      situations.some(({ inputs }) => inputs["setupSpread"] > 0),
      ["spread", 0, "setupSpread", "extra delay of the requests with the slowest way through the network"],
    ],
    [
      mixesReads(structure),
      ["kind", 0, "readShare * (writeLatency - readLatency)", "time by which an idle write exceeds the mean"],
    ],
    [has("batchWait"), ["batch", 0, "batchWait", "further wait of the request that opens a batch"]],
  ];
  return rows.flatMap(([applies, row]) => (applies ? [row] : []));
}

/** @param system the equations of the mean */
export function tailTermsOf(basis: Basis, system: System, p: number): WaitTerm[] {
  const has = (name: string): boolean => name in system;
  const queues = Object.keys(QUEUE_TITLES).filter((queue) => has(`${queue}Demand`));
  const rows: Row[] = [
    ...queues.flatMap((queue) => queueRows(basis, queue, p, has)),
    ...(has("syncLoad") ? syncRows(basis, p, queues) : []),
    ...idleRows(basis, has),
    ["mean", 4, "wait", "mean wait, for the request's other visits to queues"],
  ];
  return waitTermsFrom(basis.structure, rows);
}
