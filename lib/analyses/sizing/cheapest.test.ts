import assert from "node:assert/strict";
import { test } from "node:test";
import { PLAIN, stub } from "../../measure/diagnosis/runs.fixture.ts";
import { cheapestOf } from "./cheapest.ts";
import { byRule, problem, type Rule, source, upTo } from "./sizing.fixture.ts";
import type { Trial } from "./trials.ts";

interface Machine {
  readonly hourly: number;
  readonly needed: number;
  readonly measured?: number;
  readonly protocol?: string;
}

async function choose(machines: Record<string, Machine>) {
  const log: Trial[] = [];
  const problems = Object.entries(machines).map(([machine, { hourly, protocol = PLAIN.protocol }]) =>
    problem({
      from: source(() => ({ protocol, prices: { machineHour: hourly } })),
      points: upTo(20).map((point) => ({ ...point, machine })),
    }),
  );
  const rule: Rule = (servers, _, { machine }) => {
    const { needed, measured = null } = machines[String(machine)];
    return { isMet: servers >= needed, monthlyCost: measured };
  };
  const { answer, headline } = await cheapestOf(problems, byRule(rule, log));
  return {
    answer,
    headline,
    tried: (name: string) =>
      log.filter(({ point }) => point.machine === name).map(({ point }) => point.servers),
  };
}
const small = { hourly: 1, needed: 12 };

test("the lowest total cost wins, whatever the price per machine", async () => {
  const { answer } = await choose({
    large: { hourly: 11, needed: 1 },
    small,
    tiny: { hourly: 0.1, needed: 99 },
  });
  assert.deepEqual(answer, { servers: 1, machine: "large" });
});

test("a more expensive machine is tried only at the largest size that would save money", async () => {
  const { answer, tried } = await choose({
    huge: { hourly: 12, needed: 1 },
    large: { hourly: 3, needed: 4 },
    small,
  });
  assert.deepEqual(
    [answer, tried("large"), tried("huge"), tried("small")[0]],
    [{ servers: 12, machine: "small" }, [3], [], 1],
  );
});

test("the measured cost decides, and must be lower to win", async () => {
  for (const [measured, machine] of [
    [12 * 730, "small"],
    [12 * 730 - 1, "large"],
  ] as const)
    assert.deepEqual(
      (await choose({ small, large: { hourly: 2, needed: 2, measured } })).answer?.machine,
      machine,
    );
});

test("an autoscaled fleet is not ruled out by the price of its largest size", async () => {
  const { protocol } = stub({ adapts: { seconds: () => 60, to: () => ({}) } });
  assert.deepEqual(
    (await choose({ small, elastic: { hourly: 50, needed: 9, measured: 100, protocol } })).answer?.machine,
    "elastic",
  );
});

test("if nothing passes, the result says so", async () => {
  assert.match((await choose({ small: { hourly: 1, needed: 99 } })).headline, /^No: even 20 servers/);
});
