/** Displays a single run as a few lines and a table of its nodes, instead of its whole history. */
import { inspect, RICH_DISPLAY } from "../../charts/display-symbols.ts";
import { average } from "../../core/math/sum.ts";
import { formatQuantity } from "../../core/units.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import { rowTable } from "../../views/rows/row-table.ts";
import type { TextTable } from "../../views/tables/text-table.ts";

function summaryOf(
  { seconds, operations, messages, history, own, utilisation, stuck, findings = {} }: RunResult,
  hasNodes: boolean,
): TextTable {
  const nodes = utilisation.cpu.map((cpu, node) => ({
    node,
    "CPU [%]": 100 * cpu,
    "outgoing link [%]": 100 * utilisation.egress[node],
    "incoming link [%]": 100 * utilisation.ingress[node],
    "disk [%]": 100 * utilisation.disk[node],
  }));
  const metrics = Object.entries(own).filter(([, value]) => Number.isFinite(value));
  const { ok, issued, inProgress } = operations;
  const open = inProgress > 0 ? `, and ${inProgress} had not ended yet` : "";
  const served = history.filter(({ measured, outcome }) => measured && outcome === "ok");
  const latency = average(served.map(({ invoked, completed }) => completed - invoked));
  const notes = [
    `One run of ${formatQuantity(seconds, "time")}${hasNodes ? ` with ${messages.sent} messages` : ""}: ${ok} of ${issued} requests succeeded${open}`,
    ...(served.length > 0
      ? [`mean client latency of ${served.length} measured requests: ${formatQuantity(latency, "time")}`]
      : []),
    ...(metrics.length > 0 && hasNodes
      ? [`own: ${metrics.map(([name, value]) => `${name} = ${Number(value.toPrecision(4))}`).join(", ")}`]
      : []),
    ...[stuck ?? [], Object.values(findings)]
      .flat()
      .map((text) => `Warning: ${text}; traceOnce shows the events`),
    `history has ${history.length} requests, and Object.keys(run) lists all fields`,
  ];
  return rowTable(
    hasNodes || metrics.length === 0 ? nodes : metrics.map(([quantity, value]) => ({ quantity, value })),
    { notes, isSimulated: true },
  );
}

/** Makes a run display its summary. It otherwise remains a plain object. */
export function withSummary(run: RunResult, hasNodes = true): RunResult {
  const text = (): string => summaryOf(run, hasNodes).toString();
  return Object.defineProperties(run, {
    [inspect.custom]: { value: text },
    [RICH_DISPLAY]: { value: () => ({ "text/html": summaryOf(run, hasNodes).html(), "text/plain": text() }) },
  });
}
