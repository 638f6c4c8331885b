/** The counted quantities that only the waits read. */

import { mapValues } from "../../core/collections/records.ts";
import type { System } from "../algebra/shorten.ts";
import { isZero, product, symbol, type Term, unmarked } from "../algebra/terms.ts";
import { formWith } from "../laws/forms.ts";
import type { Basis } from "../terms/basis.ts";
import { FormTerms } from "../terms/form-terms.ts";
import {
  ALONE,
  demandOf,
  highest,
  type LoadOf,
  limitsOf,
  mixed,
  QUEUES,
  SATURATED,
} from "../terms/limits.ts";
import type { Resource } from "../terms/load.ts";
import type { Structure } from "../terms/structure.ts";

/** Returns the records that reach the busiest disk during one fsync, if they can share it. */
function syncLoadOf(structure: Structure): System {
  const { finder, screened } = structure;
  const syncs = mixed(structure, (kind) => {
    const counts = ALONE(kind).roles.map((role) => unmarked(role.syncs));
    return counts.find((count) => counts.every((other) => finder.isAtMost(other, count))) ?? counts[0];
  });
  if (isZero(syncs) || screened.subject.system.disk?.groupCommit === false) return {};
  return { syncLoad: product([symbol("rate"), syncs, symbol("fsync")]) };
}

/** The costs of the two bursts in which a request visits a CPU. */
const BURSTS = { sendDemand: ["cpuSend", "cpuReply"], receiveDemand: ["cpuReceive", "cpuRequest"] };

/** Returns the time that the busiest CPU spends sending, and the time that it spends receiving. */
function burstsOf(structure: Structure): System {
  const terms = new FormTerms(structure.finder);
  const roles = limitsOf(structure, SATURATED).flatMap(({ role, resource }) =>
    resource === "cpu" ? role : [],
  );
  const timeOf = (role: string, costs: readonly string[]): Term =>
    mixed(structure, ({ saturated }) => {
      const form = saturated.roles.find((one) => one.role === role)?.busy.cpu ?? {};
      return terms.time(formWith(Object.entries(form).filter(([atom]) => costs.includes(atom))));
    });
  const bursts = mapValues(BURSTS, (costs) => highest(roles.map((role) => timeOf(role, costs))));
  return Object.fromEntries(Object.entries(bursts).filter(([, time]) => !isZero(time)));
}

const ON_DUTY: LoadOf = ({ saturated }) => ({
  ...saturated,
  roles: saturated.roles.map((role) => ({ ...role, busy: role.onDuty ?? role.busy })),
});

/**
 * Returns the bursts at the CPUs or the outgoing links of the roles that take turns. There are none unless another
 * role can be busier, because the queue of the busiest role has its own terms.
 */
function dutiesOf({ structure, packets }: Basis, resource: Resource): System {
  const queue = QUEUES[resource];
  const roles = structure.write.saturated.roles.flatMap(({ role, onDuty }) =>
    Object.keys(onDuty?.[resource] ?? {}).length > 0 ? role : [],
  );
  const busiest = limitsOf(structure, SATURATED).filter((limit) => QUEUES[limit.resource] === queue);
  if (roles.length === 0 || busiest.every(({ role }) => roles.includes(role))) return {};
  const longest = (loadOf: LoadOf): Term =>
    highest(roles.map((role) => demandOf(structure, loadOf, role, resource)));
  return {
    [`${queue}Burst`]: packets.alone(longest(ON_DUTY)),
    [`${queue}TurnDemand`]: packets.busy(longest(SATURATED)),
  };
}

export function waitInputsOf(basis: Basis): System {
  const { structure, batching, demands } = basis;
  const ofDisk = syncLoadOf(structure);
  if (batching !== null) return { ...ofDisk, batchTime: product([symbol("batchRequests"), demands.busiest]) };
  const hasOneCore = structure.screened.subject.system.cpu.cores === 1;
  const ofCpu = hasOneCore ? { ...burstsOf(structure), ...dutiesOf(basis, "cpu") } : {};
  return { ...ofDisk, ...ofCpu, ...dutiesOf(basis, "egress") };
}
