/**
 * Tests Little's law on the results of every system. In a closed loop, throughput × (latency + think time) is the
 * number of users that are served. The other users must be reported as starved.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sampled, sized } from "../../../lib/cases.fixture.ts";
import { distributionFrom } from "../../../lib/core/distributions.ts";
import type { StudyRow } from "../../../lib/results/row.ts";
import { type ScenarioSettings, scenario } from "../../../lib/scenario/scenario.ts";
import { groupMetric, groupsOf } from "../../../lib/simulation/request-groups.ts";
import { withoutModels } from "../../../lib/study/study.fixture.ts";
import { study } from "../../../lib/study/study.ts";
import { SYSTEMS } from "../settings/checks.fixture.ts";

const USERS = 6;
const TOLERANCE = 0.1;
const SHORT = { users: USERS, by: "site", runs: 5, operations: 120, warmUp: 30 };
const RUN = { seed: 1, workers: 1, progress: false, histories: false, maxEvents: 3e6 } as const;
const SMALL: Readonly<Record<string, ScenarioSettings>> = sized(
  { gossip: { nodes: 12 }, "rumour-mongering": { nodes: 12 } },
  {},
);

/** Lists of systems, by the reason that they are exempt. */
type Exceptions = Readonly<Record<string, string>>;

const ALWAYS_EXEMPT: Exceptions = {
  "it decides once, so it has no steady state": "paxos",
  "its users also spend time on aborted requests, which have no latency": "saga",
};

interface Variant {
  readonly settings: ScenarioSettings;
  readonly exempt: Exceptions;
  /** The systems that starve users, as their real counterparts do. */
  readonly starving: readonly string[];
  /** Longer runs, for systems whose local users would finish a short run within a few remote requests. */
  readonly operations: Readonly<Record<string, number>>;
}

const ACROSS_REGIONS: Variant = {
  settings: { testbed: "regions" },
  exempt: {
    "a testbed cannot place its roles": "services job-scheduler lock-service redlock",
    "it has more nodes than a testbed": "gossip rumour-mongering",
    "a testbed gives it no clients":
      "monitoring block-store prometheus failure-detector causal-messages swim proof-of-work proof-of-stake",
  },
  starving: ["narwhal"],
  operations: { postgres: 3000 },
};

const VARIANTS: Readonly<Record<string, Variant>> = {
  "on every node": {
    settings: { clients: "every node" },
    exempt: {},
    starving: ["redlock"],
    operations: { sentinel: 1000, "redis-sentinel": 1000 },
  },
  "across regions": ACROSS_REGIONS,
  "behind slow links": {
    ...ACROSS_REGIONS,
    settings: { testbed: "regions", siteBandwidth: "5 Mbit/s" },
    exempt: {
      ...ACROSS_REGIONS.exempt,
      "its asynchronous replication overloads the link, so it has no steady state": "postgres",
    },
  },
};

/** Lists the ways in which a row fails to account for its users and sites. */
function violations(row: StudyRow): string[] {
  const { measures, transient, state, starved = 0, system, workload, warnings } = row;
  const { throughput } = measures;
  const clientLatency = measures.clientLatency ?? transient?.clientLatency;
  const { arrivals } = workload;
  if (!clientLatency || !throughput || arrivals.process !== "closed") return [`no latency (${state})`];
  const served = throughput.mean * (clientLatency.mean + distributionFrom(arrivals.think).mean);
  const sites = groupsOf(system, workload);
  const shown = sites.filter(({ label }) => measures[groupMetric("clientLatency", label)]).length;
  const isExplained = transient !== null || warnings.some(({ code }) => code === "starved");
  return [
    ...(Math.abs(served / USERS + starved - 1) > TOLERANCE ? [`accounts for ${served} users`] : []),
    ...(shown < Math.min(sites.length, USERS) && !isExplained ? [`shows ${shown} sites`] : []),
  ];
}

for (const [i, [variant, { settings, exempt, starving, operations }]] of Object.entries(VARIANTS).entries())
  test(`every result accounts for its users ${variant}`, async () => {
    const skipped = Object.values({ ...ALWAYS_EXEMPT, ...exempt }).flatMap((names) => names.split(" "));
    const problems: string[] = [];
    const starved: string[] = [];
    const tried = sampled(SYSTEMS, Object.keys(VARIANTS).length, i).filter((one) => !skipped.includes(one));
    for (const name of tried) {
      const length = { operations: operations[name] ?? SHORT.operations };
      const [row] = (
        await withoutModels(study(scenario(name, { ...SHORT, ...SMALL[name], ...length, ...settings }))).run(
          RUN,
        )
      ).rows;
      problems.push(...violations(row).map((text) => `${name}: ${text}`));
      if (row.starved !== undefined) starved.push(name);
    }
    const expected = starving.filter((name) => tried.includes(name));
    assert.deepEqual({ problems, starved }, { problems: [], starved: expected });
  });
