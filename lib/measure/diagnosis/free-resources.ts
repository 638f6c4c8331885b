/**
 * Reports resources that cost nothing in a system, such as CPU time. Systems built with `scenario` charge for
 * these resources by default, but those built with the typed builder functions do not.
 */
import { meanOf } from "../../core/distributions.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { limitsLink } from "../../core/spec/own-hardware.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { findProtocol } from "../../protocols/index.ts";
import { profileOf } from "../../simulation/profile.ts";
import { sharedSettingsOf } from "../../simulation/shared-settings.ts";

/** A simulated system and its workload. */
export interface Case {
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec | null;
}

const COSTED_RESOURCES = ["CPU time", "link bandwidth", "payloads"] as const;
/** Maximum number of points to inspect. Larger sweeps are sampled at even intervals. */
const MAX_SAMPLED_POINTS = 100;

/**
 * Returns a one-sentence note if any of the systems treats a resource as free although `scenario` would
 * charge for it by default. Otherwise, returns an empty list.
 */
export const freeResources = (cases: readonly Case[]): string[] =>
  freeResourceClauses(cases).map((clause) => `${clause}, unlike in the defaults of simulate and scenario`);

/** Like `freeResources`, but for readers who do not know Protolab's defaults. */
export function freeResourceClauses(cases: readonly Case[]): string[] {
  const stride = Math.ceil(cases.length / MAX_SAMPLED_POINTS);
  const sample = cases.filter((_, i) => i % stride === 0).map(freeIn);
  const free = COSTED_RESOURCES.filter((_, part) => sample.some((one) => one[part]));
  if (free.length === 0) return [];
  const verb = free.length > 1 || free[0] === "payloads" ? "are" : "is";
  const where = sample.every((one) => String(one) === String(sample[0])) ? "here" : "at some points";
  const list = new Intl.ListFormat("en-US").format(free);
  return [`${list} ${verb} free ${where}`];
}

function freeIn({ system, workload }: Case): readonly boolean[] {
  const { protocol, settings, cpu, network, machines = [] } = system;
  if (!profileOf(findProtocol(protocol)).hasNodes) return [false, false, false];
  const usual = sharedSettingsOf(findProtocol(protocol) ?? {}, settings);
  const isZero = (text: string | number | undefined): boolean => Number.parseFloat(String(text)) === 0;
  const costs = [cpu, ...machines.flatMap((one) => one.cpu ?? [])];
  const hasCpu = costs.some(
    ({ receive, send, request = receive, perByte }) =>
      meanOf(receive) + meanOf(send) + meanOf(request) + perByte > 0,
  );
  const hasLinks =
    network.egress !== null ||
    network.ingress !== null ||
    network.siteLinks !== undefined ||
    machines.some(limitsLink);
  const isEmpty = workload !== null && hasClients(workload) && meanOf(workload.payload) === 0;
  const needsLinks = network.placement.length > 1 && usual.bandwidth !== "none";
  return [
    !hasCpu && !isZero(usual.cpuSend),
    needsLinks && !hasLinks,
    needsLinks && isEmpty && !isZero(usual.payload),
  ];
}
