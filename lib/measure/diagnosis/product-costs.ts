/** Warns of the assumptions in a product's costs that a result depends on. */

import { hasClients } from "../../core/spec/no-clients.ts";
import { hasLargeValues } from "../../core/spec/tcp.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { givenOf } from "../../protocols/given-settings.ts";
import type { Runs } from "./state.ts";

const CAVEATS = {
  "no-stalls":
    "treat the p99 as a lower bound, because no stalls are simulated; set stalls to your own latency trace",
  paced: "large messages are paced as by TCP's BBR, as on the measured machines; set pacing=none for CUBIC",
};

export function productCostWarnings({ system, workload }: Pick<Runs, "system" | "workload">): Warning[] {
  const product = givenOf(system)?.product;
  if (product === undefined || !hasClients(workload)) return [];
  const { cpu, network } = system;
  const codes: (keyof typeof CAVEATS)[] = [];
  if (cpu.stalls === undefined) codes.push("no-stalls");
  const isPaced = network.pacing === "bbr" && network.placement.length > 1;
  if (isPaced && product.preset.includes("pacing") && hasLargeValues(workload)) codes.push("paced");
  return codes.map((code) => warningOf(code, `${product.name}: ${CAVEATS[code]}`));
}
