/** Says what a sweep's closed forms leave out, as far as probes have shown it. */
import { listed, percent } from "../../../core/words.ts";
import { LATENCIES, type ShortForms } from "../../../derive/waits/short-forms.ts";

/** A smaller difference between the idle latency of probes and that of the formula is not worth a sentence. */
const NOTABLE = 0.05;

function capacityGap(ratio: number): string {
  const found = Number.isNaN(ratio)
    ? "no resource limits it"
    : `saturated probes served ${Number(ratio.toPrecision(2))} times the rate that fills the busiest resource`;
  return `No short formula gives the capacity: ${found}.`;
}

/** @param metrics those that the formulas define */
export function gapsOf(
  {
    capacityRatio,
    idleRatio,
    leftOut,
    refused,
  }: Pick<ShortForms, "capacityRatio" | "idleRatio" | "leftOut" | "refused">,
  metrics: readonly string[],
): string[] {
  const missesIdle = Math.abs(idleRatio - 1) > NOTABLE && metrics.some((name) => LATENCIES.includes(name));
  return [
    ...(capacityRatio === 1 ? [] : [capacityGap(capacityRatio)]),
    ...Object.entries(refused).map(([name, reason]) => `No short formula gives ${name}: ${reason}.`),
    ...(missesIdle
      ? [
          `In probes, an idle request takes up to ${percent(Number(Math.abs(idleRatio - 1).toPrecision(2)))} ${idleRatio > 1 ? "more" : "less"} time than the formula says.`,
        ]
      : []),
    ...(leftOut.length > 0 ? [`Left out of the formulas: ${listed(leftOut)}.`] : []),
  ];
}
