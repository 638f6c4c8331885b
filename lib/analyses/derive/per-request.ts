/** Implements `Study.perRequest`: the load formulas of each role and the capacity, beside simulated values. */

import { isRejection } from "../../core/errors.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { definingTerm } from "../../derive/algebra/named-counts.ts";
import { typeset } from "../../derive/algebra/notation.ts";
import { solved } from "../../derive/algebra/shorten.ts";
import { call, sum, type Term, type Values, valueAt, ZERO } from "../../derive/algebra/terms.ts";
import { type Formula, formulaOf, meaningAt, ratesOf } from "../../derive/print/formulas.ts";
import { FormTerms } from "../../derive/terms/form-terms.ts";
import { ALONE, mixed } from "../../derive/terms/limits.ts";
import type { RoleLoad } from "../../derive/terms/load.ts";
import { packetInputs, packetsAnywhere } from "../../derive/terms/packets.ts";
import { costInputs } from "../../derive/terms/situation.ts";
import { loadStructureOf, type Structure } from "../../derive/terms/structure.ts";
import { symbolsFor } from "../../derive/trace/inputs.ts";
import { rolesAt } from "../../derive/trace/roles.ts";
import { screen } from "../../derive/trace/screening.ts";
import type { Subject } from "../../derive/trace/subject.ts";
import { boundsOf } from "../../measure/capacity/saturation.ts";
import { DEFAULT_TOLERANCE } from "../../measure/comparison/comparison.ts";
import { saturationOf } from "../../measure/execution/capacities.ts";
import { asResult, plotEstimates, type Result } from "../../views/common.ts";
import { columnUnit, digits, intervalText, signedPercent, TextTable } from "../../views/tables/text-table.ts";
import { QUANTITIES, simulatedWork, type WorkQuantity } from "./role-work.ts";

/** One quantity per request at the busiest node of a role, or the capacity of the system in requests per second. */
export interface PerRequestRow {
  readonly role: string;
  readonly quantity: WorkQuantity | "capacity";
  /** The derived formula and its value. Both are null if there is no formula. */
  readonly formula: Formula | null;
  readonly predicted: number | null;
  /** The simulated value, with its 95% confidence interval. */
  readonly simulated: { readonly mean: number; readonly low: number; readonly high: number };
  /** (simulated − predicted)/predicted. */
  readonly error: number | null;
}

/** The result of `Study.perRequest`. */
export type PerRequest = Result<PerRequestRow> & { readonly title: string };

function countOf({ finder }: Structure, load: RoleLoad | undefined, name: WorkQuantity): Term {
  if (load === undefined) return ZERO;
  const { cpu, egress, ingress } = load.busy;
  if (name === "disk writes") return load.syncs;
  if (name === "bytes sent" || name === "bytes received")
    return new FormTerms(finder).bytes(name === "bytes sent" ? egress : ingress);
  // A node pays one of these costs for each message.
  const costs = name === "messages sent" ? ["cpuSend", "cpuReply"] : ["cpuReceive", "cpuRequest"];
  return sum(costs.flatMap((cost) => cpu[cost] ?? []));
}

/** Returns the inputs at the user's settings, with the factors of the packets. */
function valuesOf({ screened: { subject } }: Structure): Values {
  const { network } = subject.system;
  return solved(packetsAnywhere(network).system, {
    ...costInputs(subject, subject.at, 0),
    ...packetInputs(network),
  });
}

function rowOf(
  structure: Structure | null,
  term: Term | null,
  row: Pick<PerRequestRow, "role" | "quantity" | "simulated">,
): PerRequestRow {
  if (structure === null || term === null) return { ...row, formula: null, predicted: null, error: null };
  const predicted = valueAt(term, valuesOf(structure));
  const error = predicted > 0 ? row.simulated.mean / predicted - 1 : null;
  return { ...row, formula: formulaOf(term, symbolsFor(structure.screened.subject)), predicted, error };
}

const roleCount = (structure: Structure, role: string, name: WorkQuantity): Term =>
  mixed(structure, (kind) =>
    countOf(
      structure,
      ALONE(kind).roles.find((one) => one.role === role),
      name,
    ),
  );

function capacityRow({ system, workload }: Subject, structure: Structure | null): PerRequestRow {
  const saturation = saturationOf(system, workload);
  const rates = structure === null ? [] : ratesOf(structure, packetsAnywhere(system.network));
  const term = rates.length === 0 || saturation.limit === null ? null : call("min", rates);
  return rowOf(structure, term, { role: "system", quantity: "capacity", simulated: boundsOf(saturation) });
}

/** Explains the rows whose formulas miss. */
function missesIn(rows: readonly PerRequestRow[]): string[] {
  const misses = rows.filter(({ error }) => Math.abs(error ?? 0) > DEFAULT_TOLERANCE);
  return [
    ...(rows.some(({ quantity, formula }) => quantity === "capacity" && formula === null) &&
    rows[0].formula !== null
      ? [
          "a lock, a window, or a timer limits the capacity, so it does not follow from these counts; sweep with measure=capacity for its model",
        ]
      : []),
    ...(misses.some(({ quantity }) => quantity !== "capacity")
      ? [
          "some counts differ, because the formulas omit heartbeats, conflicts, and the batches and group commits that form at this rate, and because a role's busiest node may differ between reads and writes",
        ]
      : []),
    ...(misses.some(({ quantity }) => quantity === "capacity")
      ? [
          "the capacity differs, because its formula has only CPUs, links, disks, and workers, with full batches; trust the simulated value",
        ]
      : []),
  ];
}

function tableOf(
  rows: readonly PerRequestRow[],
  structure: Structure | null,
  warnings: readonly Warning[],
): TextTable {
  const cells = rows.map(({ role, quantity, formula, predicted, simulated, error }) => [
    role,
    quantity === "capacity" ? "capacity [1/s]" : quantity,
    intervalText(simulated, columnUnit("one", [])),
    predicted === null ? "" : digits(predicted),
    error === null ? "" : signedPercent(error),
    formula === null ? "" : `${formula.exact ? "" : "≈ "}${formula.text}`,
  ]);
  const used = new Set(rows.flatMap(({ formula }) => formula?.text.match(/\p{L}[\p{L}\d_]*/gu) ?? []));
  const all = structure ? symbolsFor(structure.screened.subject) : {};
  const symbols = Object.entries(all).filter(([, { text }]) => used.has(text));
  const values = structure ? valuesOf(structure) : {};
  const counts = [...(structure?.screened.subject.counts.all.values() ?? [])].filter(({ name }) =>
    used.has(name),
  );
  const headings = ["role", "per request", "simulated", "predicted", "error", "derived formula"];
  return new TextTable(
    headings.map((heading, i) => (i < 2 || i === 5 ? { heading, align: "left" } : { heading })),
    cells,
    rows,
    [
      "± 95% confidence intervals, at the busiest node of each role. Messages include those of clients. Bytes omit packet headers, but the capacity counts them. Bytes besides the payload are in units of h.",
      ...(rows.some(({ formula }) => formula?.exact === false)
        ? ["Formulas with ≈ have a count without a law."]
        : []),
      ...counts.map(
        (one) =>
          `${one.name} ${one.definition.kind === "bound" ? "≤" : "="} ${typeset(definingTerm(one.definition), all).text}.`,
      ),
      ...(symbols.length === 0
        ? []
        : [
            `Symbols: ${symbols.map(([name, one]) => `${one.text} ${meaningAt(name, one, values)}`).join("; ")}.`,
          ]),
      ...warnings.map(({ message }) => `Warning: ${message}.`),
    ],
  );
}

/** A protocol whose formulas cannot be derived still gets its simulated values. */
export async function perRequestOf(subject: Subject): Promise<PerRequest> {
  const obstacles: string[] = [];
  const ifPossible = async <Value>(compute: () => Value | Promise<Value>): Promise<Value | null> => {
    try {
      return await compute();
    } catch (error) {
      if (!isRejection(error)) throw error;
      obstacles.push(error.message);
      return null;
    }
  };
  const workAt = await simulatedWork(subject);
  const structure = await ifPossible(() => loadStructureOf(screen(subject)));
  const named = rolesAt(subject, subject.at);
  const byRole = Map.groupBy(named.keys(), (node) => named[node]);
  const roles = structure?.parts?.(structure.screened.subject.at) ?? byRole;
  const quantities = QUANTITIES.filter((name) => name !== "disk writes" || subject.system.disk !== null);
  const rows = [...roles].flatMap(([role, nodes]) => {
    return quantities.map((quantity) => {
      const { mean, low, high } = workAt(nodes, quantity);
      return rowOf(structure, structure && roleCount(structure, role, quantity), {
        role,
        quantity,
        simulated: { mean, low, high },
      });
    });
  });
  const capacity = await ifPossible(() => capacityRow(subject, structure));
  if (capacity !== null) rows.push(capacity);
  const isOverloaded =
    "rate" in subject.workload.arrivals &&
    subject.workload.arrivals.rate >= (capacity?.simulated.mean ?? Number.NaN);
  const overload = "the rate exceeds the capacity, so the simulated counts are too low";
  const warnings: Warning[] = [
    ...(isOverloaded ? [warningOf("above-capacity", overload)] : []),
    ...[...obstacles, ...missesIn(rows)].map((message): Warning => warningOf("formula-caveat", message)),
  ];
  const { title } = subject;
  const sent = rows.filter(({ quantity }) => quantity.startsWith("messages"));
  return asResult(
    { title, rows },
    {
      rows,
      warnings,
      table: () => tableOf(rows, structure, warnings),
      plot: () =>
        plotEstimates({
          title: `${title}: messages per request`,
          name: "role",
          metric: { name: "messages per request" },
          entries: sent.map(({ role, quantity, simulated }) => [
            `${role}, ${quantity.split(" ")[1]}`,
            simulated,
          ]),
          model: sent.flatMap(({ predicted: y }, x) => (y === null ? [] : [{ x, y }])),
          warnings,
        }),
    },
  );
}
