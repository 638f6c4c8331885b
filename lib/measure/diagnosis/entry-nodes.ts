/** Measures what changes if requests enter at every node, and warns if the default clients hide that. */

import { Memo } from "../../core/collections/memo.ts";
import { isActive } from "../../core/spec/features.ts";
import { originOf } from "../../core/spec/origin.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import { traitsOf } from "../../protocols/declarations.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { currentCode } from "../../runs/code/protocol-code.ts";
import { type Probe, type Probed, probe } from "./probe.ts";
import { ANY } from "./regime.ts";
import { unsampledResources } from "./resources.ts";
import type { Rule } from "./rule.ts";

/** Factor from which a change in the work per request could change a conclusion. */
export const NOTABLE_CHANGE = 1.15;
/** Utilization of a lock from which requests often wait for it. */
const CONTENDED = 0.3;
/** Above this number of nodes, a probe's requests are too few to reach them all. */
export const MAX_PROBED = 40;

/** Factor by which competition must lengthen the longest wait. */
const NOTABLE_WAIT = 2;
/** Number of keys that replaces the default, whose conflicts would hide the effect of the clients' locations. */
const MANY_KEYS = 1000;

const QUANTITIES = {
  demand: ({ utilisation: { cpu, egress }, throughput }: Probe): number =>
    Math.max(...cpu, ...egress) / throughput,
  longest: (run: Probe): number => run.longest,
};
const known = new Memo<number>(256);

/** Whether requests enter at a router, and the busiest node is none. */
function isBehindRouter(
  { protocol, settings }: Probed["system"],
  { utilisation: { cpu, egress } }: Probe,
): boolean {
  const { role } = protocolNamed(protocol);
  const busy = cpu.map((share, node) => Math.max(share, egress[node]));
  return role?.(0, settings) === "router" && role(busy.indexOf(Math.max(...busy)), settings) !== "router";
}

/**
 * Returns a quantity of a short run with clients at every node, divided by its value with the default clients.
 * Returns NaN if the user has placed the clients, or if a run fails.
 */
function spreadRatio({ system, workload }: Probed, name: keyof typeof QUANTITIES): number {
  const of = QUANTITIES[name];
  const { length } = system.network.placement;
  const isDefault = originOf(workload, "clients").isDefault && workload.clients.length === 1;
  if (!isDefault || length === 1 || length > MAX_PROBED) return Number.NaN;
  return known.get(
    canonicalJson([
      name,
      system,
      currentCode(system.protocol) ?? null,
      { ...workload, arrivals: null, load: null },
    ]),
    () => {
      const clients = Array.from({ length }, (_, node) => ({ at: `node ${node}`, share: 1 / length }));
      const [given, spread] = [{}, { clients }].map((changes) => probe({ system, workload }, changes));
      if (given === undefined || spread === undefined) return Number.NaN;
      // Moving the clients cannot relieve the servers behind a router. Their probes differ only by chance.
      return name === "demand" && isBehindRouter(system, given) ? 1 : of(spread) / of(given);
    },
  );
}

/** Returns the fraction of the busiest CPU's or link's time per request that remains with clients at every node. */
export function spreadDemand({ system, workload }: Probed): number {
  const keys = originOf(workload, "keys").isDefault ? Math.max(MANY_KEYS, workload.keys) : workload.keys;
  return spreadRatio({ system, workload: { ...workload, keys } }, "demand");
}

/** Whether the default clients burden one node with work that clients at every node would spread. A leader's work stays. */
export const wouldSpreadLoad = (probed: Probed): boolean =>
  protocolNamed(probed.system.protocol).entry !== "leader" && spreadDemand(probed) < 1 / NOTABLE_CHANGE;

/** Requests never compete for a key or a lock, only because they all enter at one node, which orders them. */
export const freeConflicts: Rule = {
  code: "free-conflicts",
  regimes: ANY,
  effect: "warn",
  check({ system, workload }) {
    const { popularity, ...uniform } = workload;
    const hasFewKeys =
      !originOf(workload, "keys").isDefault && isActive("interfering commands", system, workload);
    const unshared = { system, workload: { ...uniform, keys: Math.max(MANY_KEYS, uniform.keys) } };
    const message = `conflicts cost ${system.protocol} almost nothing while all clients use one node; set a testbed, or clients="every node"`;
    return (
      (popularity || hasFewKeys) && traitsOf(system).hasKeyConflicts && wouldSpreadLoad(unshared) && message
    );
  },
};

export const freeLock: Rule = {
  ...freeConflicts,
  check: (e) =>
    e.users > 1 &&
    e.summaries[0]?.load?.serial &&
    unsampledResources(e)
      .slice(0, 1)
      .filter(({ utilization }) => utilization.mean >= CONTENDED && spreadRatio(e, "longest") > NOTABLE_WAIT)
      .map(
        ({ resource }) =>
          `all requests wait their turn at one node, so they never compete for the ${resource}; with clients="every node" they do, and some wait much longer`,
      ),
};
